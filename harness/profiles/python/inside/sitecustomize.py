"""
Python imports this at its start, because its folder comes first on PYTHONPATH. Any version of Python must be able to read it.

The member may be timed, so this only starts a thread that sleeps until swimbench wants samples. The thread has no descriptor, takes
none of the program's signals, and is unknown to `threading`. If the member was started for perf, this also takes its map out of /tmp.
"""
import os
import sys

FOLDER = os.path.dirname(__file__)
# This spelling stands for a variable that was not set. A script may have extended it, and an empty entry is the working folder.
IN_PLACE_OF_NOTHING = FOLDER + "/"
SAMPLER = os.path.join(FOLDER, "swimbench_sampler.py")
MAP_FOLDER = os.environ.get("SWIMBENCH_PERF_MAPS")
# These start the member as another interpreter, which needs the variable too.
LAUNCHERS = ("conda", "hatch", "pdm", "pipenv", "poetry")


def restore_path(entries):
    if IN_PLACE_OF_NOTHING in entries and len(entries) > 1 and FOLDER in sys.path:
        sys.path[sys.path.index(FOLDER)] = os.getcwd()
    sys.path[:] = [path for path in sys.path if path != FOLDER]


def hide_from_children(entries):
    theirs = ":".join("" if path == IN_PLACE_OF_NOTHING else path for path in entries if path != FOLDER)
    del os.environ["PYTHONPATH"]
    if theirs:
        os.environ["PYTHONPATH"] = theirs


def sample_on_request(is_named):
    """swimbench finds this thread by its name, and sends it SIGURG, which any other thread would ignore."""
    sampler = {}
    try:
        try:
            with open("/proc/thread-self/comm", "wb") as file:
                file.write(b"swimbench")
        finally:
            is_named.release()
        while _signal.sigwait([_signal.SIGURG]):
            if not sampler:
                with open(SAMPLER, "rb") as file:
                    exec(compile(file.read(), file.name, "exec"), sampler)
            sampler["start"](FOLDER)
    except Exception:
        pass  # swimbench sees that the thread has ended.


def start_thread():
    is_named = _thread.allocate_lock()
    is_named.acquire()
    # A thread inherits the mask.
    mask = _signal.pthread_sigmask(_signal.SIG_BLOCK, _signal.valid_signals())
    try:
        _thread.start_new_thread(sample_on_request, (is_named,))
    finally:
        _signal.pthread_sigmask(_signal.SIG_SETMASK, mask)
    is_named.acquire()


def excuse_thread():
    """Python 3.12 warns of a fork beside other threads. Ours holds no lock, and must not cause that warning."""
    if _thread._count() == 1:
        import warnings

        warnings.filterwarnings("ignore", "This process .* is multi-threaded", DeprecationWarning)


def move_perf_map():
    """Python has opened its map to name this function, and goes on writing to it. swimbench finds it by that descriptor."""
    name = "perf-%d.map" % os.getpid()
    path = os.path.join("/tmp", name)
    try:
        if sys.is_stack_trampoline_active() and os.lstat(path).st_uid == os.geteuid():
            try:
                os.rename(path, os.path.join(MAP_FOLDER, name))
            except OSError:
                os.unlink(path)
    except OSError:
        pass  # It could not write a map.


if MAP_FOLDER and hasattr(sys, "is_stack_trampoline_active"):
    move_perf_map()
    os.register_at_fork(after_in_child=move_perf_map)

entries = os.environ.get("PYTHONPATH", "").split(":")
restore_path(entries)
# A subinterpreter finds the variable restored.
is_requested = FOLDER in entries or IN_PLACE_OF_NOTHING in entries
if is_requested and os.path.basename(getattr(sys, "argv", [""])[0]) not in LAUNCHERS:
    # Children write maps too, and need this file to move them.
    if not MAP_FOLDER:
        hide_from_children(entries)
    # Only the GIL makes it safe to give a hook to another thread.
    has_gil = sys.version_info >= (3, 9) and sys.implementation.name == "cpython" and "t" not in sys.abiflags
    if has_gil and os.path.exists(SAMPLER):
        import _signal
        import _thread

        try:
            start_thread()
        except RuntimeError:
            pass  # The process may have no further thread.
        if sys.version_info >= (3, 12):
            os.register_at_fork(before=excuse_thread)

# The program's own module takes the place of this one. If it has none, Python ignores the error.
del sys.modules["sitecustomize"]
import sitecustomize
