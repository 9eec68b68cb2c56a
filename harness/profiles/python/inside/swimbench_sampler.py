"""
Samples the CPU time and the waits of every Python thread, from a hook that the interpreter calls around each function.

Only the time between two calls of the hook counts, so the hook's own cost is charged to no function. `sitecustomize.py` calls `start` for each
recording. swimbench ends that, and reads its lines, through a mapped file. `analysis/profiles/readers/python-samples.ts`
describes the lines.
"""
import _thread
import mmap
import os
import sys
from itertools import chain, count, repeat, takewhile
from time import monotonic_ns, thread_time_ns

STEP_NS = 50_000
MEBIBYTE = 1 << 20
# A spinning member fills a recording in a few seconds. The file has room for two, and their stacks.
RECORDING_MEBIBYTES = 3
FILE_MEBIBYTES = 8
FILE_BYTES = FILE_MEBIBYTES * MEBIBYTE
CALIBRATION_CALLS = 200
LOOK_AROUND_NS = 500_000_000


class Log:
    """The first byte is the number of MiB that may be filled. swimbench sets it to 0 to end a recording."""

    def __init__(self, path):
        with open(path, "w+b") as file:
            # With a sparse file, a full disk would end the process.
            file.write(bytes(FILE_BYTES))
            file.flush()
            self.shared = mmap.mmap(file.fileno(), FILE_BYTES)
        # Pages that were first touched later would look like a leak.
        self.shared[:] = bytes(FILE_BYTES)
        self.shared.seek(1)
        self.numbers = count(1)
        # Each value also keeps its code alive, so that no other gets its id.
        self.nodes = {}
        # The kernel's id of each known thread, by Python's.
        self.tids = {}
        self.looked_ns = 0

    def write(self, *fields):
        line = "\t".join(map(str, fields)).encode("utf-8", "replace") + b"\n"
        # A node is always written, or later samples would lack it. The last MiB is kept for those.
        if self.shared.tell() + len(line) < FILE_BYTES:
            self.shared.write(line)

    def switch_on(self):
        self.shared[0] = min(self.shared.tell() // MEBIBYTE + 1 + RECORDING_MEBIBYTES, FILE_MEBIBYTES - 1)

    def has_room(self):
        return self.shared.tell() < self.shared[0] * MEBIBYTE

    def node_of(self, frame, built_in):
        codes = []
        while frame is not None:
            codes.append(frame.f_code)
            frame = frame.f_back
        node = 0
        for code in reversed(codes):
            known = self.nodes.get((node, id(code)))
            node = known[0] if known else self.add(node, id(code), code, *place_of(code))
        if built_in is None:
            return node
        name = getattr(built_in, "__qualname__", "")
        known = self.nodes.get((node, name))
        return known[0] if known else self.add(node, name, None, name, "<built-in>")

    def look_around(self, now_ns):
        """A loop without calls never enters the hook, so another thread has to say where it is."""
        self.looked_ns = now_ns
        for thread, frame in sys._current_frames().items():
            if thread in self.tids and thread != _thread.get_ident():
                self.write("seen", self.node_of(frame, None), self.tids[thread], now_ns)

    def add(self, parent, key, code, name, file):
        node = next(self.numbers)
        self.write("node", node, parent, name, file)
        self.nodes[parent, key] = node, code
        return node


def place_of(code):
    file = code.co_filename
    return getattr(code, "co_qualname", code.co_name), file if file[:1] in "/<" else os.path.join(START_FOLDER, file)


def make_hook(switch, bias_ns, step_ns, sample):
    """For one thread. `sample` is called when `step_ns` have passed outside the hook, and returns the time that it did not use."""
    clock = monotonic_ns
    left_ns = owed_ns = 0

    def hook(frame, event, argument):
        nonlocal left_ns, owed_ns
        now_ns = clock()
        if not switch[0]:
            return sys.setprofile(None)
        if now_ns - left_ns > bias_ns:
            owed_ns += now_ns - left_ns - bias_ns
        if owed_ns >= step_ns:
            owed_ns = sample(frame, event, argument, left_ns, now_ns, owed_ns)
        left_ns = clock()

    return hook


def make_sampler(log):
    """For one thread. The time since the hook was left belongs to one function, and is the only time that can have had a wait."""
    tid = log.tids[_thread.get_ident()] = _thread.get_native_id()
    away_ns = 0

    def sample(frame, event, argument, from_ns, to_ns, owed_ns):
        nonlocal away_ns
        if not log.has_room():
            return 0
        waited_ns = max(0, min(to_ns - from_ns, monotonic_ns() - thread_time_ns() - away_ns))
        steps, rest_ns = divmod(max(0, owed_ns - waited_ns), STEP_NS)
        # The first call after the switch has no start.
        if from_ns and (steps or waited_ns >= STEP_NS):
            is_built_in = event in ("c_return", "c_exception")
            node = log.node_of(frame.f_back if event == "call" else frame, argument if is_built_in else None)
            log.write("time", node, tid, from_ns, to_ns, steps, waited_ns)
        if to_ns - log.looked_ns > LOOK_AROUND_NS:
            log.look_around(to_ns)
        away_ns = monotonic_ns() - thread_time_ns()
        return rest_ns if from_ns else 0

    return sample


def measure_bias():
    """The interpreter's work to enter and leave the hook, which the hook cannot time. It is nearly all the time of an empty function."""
    gaps = []

    def note(frame, event, argument, from_ns, to_ns, owed_ns):
        gaps.append(to_ns - from_ns)
        return 0

    def empty():
        pass

    sys.setprofile(make_hook(b"\1", 0, 0, note))
    for _ in range(CALIBRATION_CALLS):
        empty()
    sys.setprofile(None)
    return sorted(gaps)[len(gaps) // 4]


def start_in_thread(*_):
    sys.setprofile(make_hook(log.shared, bias_ns, STEP_NS, make_sampler(log)))


def make_hook_setter():
    """Returns a function after which each running thread calls `start_in_thread` at its next call or return."""
    if sys.version_info >= (3, 12):
        return lambda: sys._setprofileallthreads(start_in_thread)
    from ctypes import PYFUNCTYPE, c_int, c_void_p, pythonapi

    def function(name, *types):
        return PYFUNCTYPE(*types)((name, pythonapi))

    interpreter = function("PyInterpreterState_Main", c_void_p)()
    first_of = function("PyInterpreterState_ThreadHead", c_void_p, c_void_p)
    next_of = function("PyThreadState_Next", c_void_p, c_void_p)
    set_profile = function("_PyEval_SetProfile", c_int, c_void_p, c_void_p, c_void_p)
    callback = PYFUNCTYPE(c_int, c_void_p, c_void_p, c_int, c_void_p)(lambda *_: start_in_thread() or 0)

    def set_hooks():
        # A loop in Python could lose the GIL, and then use the state of a thread that has ended. These iterators run no bytecode.
        threads = []
        first = map(threads.append, map(first_of, [interpreter]))
        others = map(threads.append, takewhile(bool, map(next_of, threads)))
        list(chain(first, others, map(set_profile, threads, repeat(callback), repeat(None))))

    return set_hooks


def start(folder):
    global log
    log = log or Log(os.path.join(folder, "%d.samples" % os.getpid()))
    # The thread that imports `threading` would pass for the main one.
    threading = sys.modules.get("threading")
    if threading:
        threading.setprofile(start_in_thread)
        log.tids.update((thread.ident, thread.native_id) for thread in threading.enumerate())
    log.look_around(monotonic_ns())
    log.switch_on()
    set_hooks()
    sys.setprofile(None)


def leave_child_alone():
    sys.setprofile(None)
    if "threading" in sys.modules:
        sys.modules["threading"].setprofile(None)


START_FOLDER = os.getcwd()
log = None
bias_ns = measure_bias()
set_hooks = make_hook_setter()
os.register_at_fork(after_in_child=leave_child_alone)
