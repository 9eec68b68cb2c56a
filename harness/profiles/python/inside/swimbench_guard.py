"""
Ends the process before it changes a file outside the view of the author's folder. swimbench asks for that by writing the folder's
path to the file `view`, and finds the refused path in the file `refused`.
"""
import os
import re
import sys

WRITING = os.O_WRONLY | os.O_RDWR
# These events give the path that they change at this index.
CHANGES = {"os.remove": 0, "os.rename": 1, "os.truncate": 0, "sqlite3.connect": 0}
NOT_THE_AUTHORS = re.compile(r"^/(dev|proc|sys)/|/swimbench-\w{6}/|/__pycache__/")


def install(folder):
    if not os.path.exists(os.path.join(folder, "view")):
        return
    with open(os.path.join(folder, "view"), "rb") as file:
        view = os.fsdecode(file.read())
    writable = tuple(os.path.join(os.path.realpath(path), "") for path in (view, folder))
    # A file with a new name, such as a temporary one, replaces nothing.
    created = set()

    def audit(event, arguments):
        is_write = event == "open" and arguments[2] & WRITING
        if not is_write and event not in CHANGES:
            return
        name = arguments[CHANGES.get(event, 0)]
        if not isinstance(name, (str, bytes, os.PathLike)):
            return
        path = os.path.realpath(os.fsdecode(name))
        if is_write and (arguments[2] & os.O_EXCL or os.path.isdir(path)):
            created.add(path)
        if not path.startswith(writable) and path not in created and not NOT_THE_AUTHORS.search(path):
            with open(os.path.join(folder, "refused"), "wb") as file:
                file.write(os.fsencode(path))
            os._exit(1)

    sys.addaudithook(audit)
