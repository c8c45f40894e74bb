"""Threads, pools and waits."""

import concurrent.futures
import queue
import select
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import BRIEF, PATIENCE, connected, in_thread, program, tried


def passes_deadline(wait, clock):
    end = clock() + 1 / 32
    for _ in range(5000):
        if (left := end - clock()) < 0:
            return True
        tried(wait, left)
    return False


@program
def loops_until_a_deadline():
    client, _ = connected()
    for wait in (lambda left: select.select([client], [], [], left), lambda left: (client.settimeout(left), client.recv(1)),
                 time.sleep, threading.Event().wait, lambda left: queue.Queue().get(timeout=left)):
        yield passes_deadline(wait, time.monotonic), passes_deadline(wait, time.time)


@program
def mistakes_with_locks():
    yield tried(threading.Lock().release), tried(threading.Lock().acquire, False, 1), tried(threading.Lock().acquire, timeout=-0.5)
    yield tried(threading.Lock().acquire, timeout=float("inf")), tried(threading.Condition().notify), tried(time.sleep, -1)


@program
def reentrant_lock_has_an_owner():
    lock = threading.RLock()
    with lock, lock:
        yield in_thread(lock.acquire, True, BRIEF), in_thread(lock.release)


@program
def waits_time_out():
    full = queue.Queue(1)
    full.put(0)
    yield tried(full.put, 1, timeout=BRIEF), threading.Semaphore(0).acquire(timeout=BRIEF), tried(threading.Barrier(2).wait, BRIEF)


@program
def life_of_a_thread():
    release = threading.Event()
    thread = threading.Thread(target=release.wait)
    yield thread.is_alive(), tried(thread.join), thread.ident
    thread.start()
    yield thread.join(BRIEF), thread.is_alive(), tried(thread.start), thread in threading.enumerate()
    release.set()
    yield thread.join(), thread.is_alive()


@program
def main_thread_is_listed():
    yield threading.main_thread() in threading.enumerate(), threading.main_thread().is_alive(), threading.main_thread().name


@program
def local_values():
    local = threading.local()
    local.value = 1
    yield in_thread(getattr, local, "value"), local.value


@program
def pool_cancels_queued_functions():
    began, release, pool = threading.Event(), threading.Event(), ThreadPoolExecutor(1)
    first, second = pool.submit(lambda: began.set() or release.wait()), pool.submit(int)
    began.wait()
    pool.shutdown(wait=False, cancel_futures=True)
    yield first.cancel(), second.cancelled(), tried(pool.submit, int), len(concurrent.futures.wait([first], BRIEF).done)
    release.set()


@program
def pool_keeps_an_exit():
    with ThreadPoolExecutor(1) as pool:
        yield pool.submit(sys.exit, 3).exception(PATIENCE)


@program
def pool_names_its_threads():
    with ThreadPoolExecutor(1, thread_name_prefix="mine") as pool:
        yield pool.submit(lambda: threading.current_thread().name).result()
