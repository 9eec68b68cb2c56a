"""Python imports this at its start, because its folder comes first on PYTHONPATH. Any version of Python must be able to read it."""
import os
import sys

FOLDER = os.path.dirname(__file__)
# These start the member as another interpreter, which needs the variable too.
LAUNCHERS = ("conda", "hatch", "pdm", "pipenv", "poetry")


def hide_from_children():
    others = [path for path in os.environ.pop("PYTHONPATH").split(os.pathsep) if path != FOLDER]
    if others:
        os.environ["PYTHONPATH"] = os.pathsep.join(others)


if sys.version_info >= (3, 8) and os.path.basename(sys.argv[0]) not in LAUNCHERS:
    hide_from_children()
    try:
        import swimbench_guard
        import swimbench_sampler

        swimbench_guard.install(FOLDER)
        swimbench_sampler.install(FOLDER)
    except (ImportError, OSError):
        pass  # swimbench finds no file of samples, and uses another profiler.

sys.path[:] = [path for path in sys.path if path != FOLDER]
# The program's own module takes the place of this one. If it has none, Python ignores the error.
del sys.modules["sitecustomize"]
import sitecustomize
