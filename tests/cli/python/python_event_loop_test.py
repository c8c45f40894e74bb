"""The event loop behaves like asyncio's own, and runs that cannot continue say why."""

import gzip
import subprocess
import textwrap
import unittest

from python_support import SCENARIO, PythonTest, in_main
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROGRAM, TIME_LIMIT_S

ALONE = SCENARIO.replace("count: 3", "count: 1")


class Timers(PythonTest):
    def test_waiting_for_a_deadline_ends(self):
        self.define(in_main("""
            import time
            loop, tokens, last = asyncio.get_running_loop(), 0.0, time.monotonic()
            for _ in range(10):
                while tokens < 1:
                    await asyncio.sleep((1 - tokens) / 3)
                    tokens, last = tokens + (time.monotonic() - last) * 3, time.monotonic()
                tokens -= 1
            self.note(round(self.now, 6))
            await asyncio.sleep(1)
            before, rounds = loop.time(), 0
            while loop.time() == before:
                reached, rounds = loop.create_future(), rounds + 1
                loop.call_at(before, reached.set_result, None)
                await reached
            self.note(1 < rounds < 40)
            early = 0
            for _ in range(50):
                deadline, reached = loop.time() + self.random.random() / 10, loop.create_future()
                loop.call_at(deadline, reached.set_result, None)
                await reached
                early += loop.time() < deadline
            self.note(early)
            """), scenario=ALONE)
        self.assertEqual(["3.333333", "True", "0"], self.notes())

    def test_due_timers_are_ready_together(self):
        self.define(in_main("""
            loop = asyncio.get_running_loop()
            for spent, delays in ((0, (1, 1, 1, 5)), (1, (0.1, 0.2))):
                self.spend(spent)
                futures = [loop.create_future() for _ in delays]
                for future, delay in zip(futures, delays):
                    loop.call_later(delay, future.set_result, None)
                done, _ = await asyncio.wait(futures, return_when=asyncio.FIRST_COMPLETED)
                self.note(len(done), self.now)
            """), scenario=ALONE)
        self.assertEqual(["3 1.0", "1 2.1"], self.notes())

    def test_overdue_timers_share_a_step_that_takes_the_time_of_all(self):
        self.define(in_main("""
            async def work(delay):
                try:
                    await asyncio.wait_for(asyncio.sleep(9), delay) if delay == 2 else await asyncio.sleep(delay)
                except asyncio.TimeoutError:
                    pass
                self.note(self.now)
                self.spend(5 * (delay == 0.5) + 0.25)
            await asyncio.gather(*map(work, (0.5, 1, 1, 2, 2)))
            await asyncio.sleep(0.001)
            self.note(self.now)
            """), scenario=ALONE)
        self.assertEqual(["0.5", "5.75", "5.75", "5.75", "5.75", "6.751"], self.notes())

    def test_deadlines_in_the_past_keep_their_order(self):
        self.define(in_main("""
            await asyncio.sleep(5)
            for deadline in (4, 2, 5, 3):
                asyncio.get_running_loop().call_at(deadline, self.note, deadline)
            await asyncio.sleep(1)
            """), scenario=ALONE)
        self.assertEqual(["2", "3", "4", "5"], self.notes())

    def test_a_timer_without_a_delay_joins_the_next_iteration(self):
        self.define(in_main("""
            asyncio.get_running_loop().call_later(0, self.note, "timer")
            for number in range(3):
                await asyncio.sleep(0)
                self.note(number)
            """), scenario=ALONE)
        self.assertEqual(["0", "timer", "1", "2"], self.notes())

    def test_tasks_see_due_timers_in_the_order_of_asyncio(self):
        self.define(in_main("""
            queues = [asyncio.Queue() for _ in range(3)]
            async def produce(queue):
                await asyncio.sleep(1)
                queue.put_nowait(0)
            async def consume(number):
                await queues[number].get()
                self.note(number, sum(task.done() for task in producers))
            producers = [asyncio.create_task(produce(queue)) for queue in queues]
            await asyncio.gather(*map(consume, range(3)))
            """), scenario=ALONE)
        self.assertEqual(["0 3", "1 3", "2 3"], self.notes())

    def test_a_run_that_stays_at_one_instant_fails(self):
        self.define("""
            class Mine(Base):
                def on_start(self):
                    self.set_timer(0, 2)

                def on_timer(self, key):
                    self.set_timer(0, 0)
            """, scenario=SCENARIO.replace("count: 3", "count: 50"))
        self.assertRegex(self.failure("--no-trace"), r"(?s)peer\[0\] at 2 s.*simulated time stands still.*and 49 more")


class Interface(PythonTest):
    def test_factories_handlers_and_executors(self):
        self.define(in_main("""
            import concurrent.futures, contextvars
            loop, seen = asyncio.get_running_loop(), []
            loop.set_debug(True)
            loop.call_later(1, int).cancel()
            loop.set_task_factory(lambda loop, coroutine, **more: seen.append("task") or asyncio.Task(coroutine, loop=loop, **more))
            loop.set_exception_handler(lambda loop, context: seen.append(type(context["exception"]).__name__))
            loop.call_soon_threadsafe(int, "x")
            task = asyncio.create_task(asyncio.sleep(1), name="named")
            await task
            self.note(loop.get_debug(), task.get_name(), seen)
            variable = contextvars.ContextVar("variable")
            variable.set(5)
            self.note(await asyncio.to_thread(variable.get), *await asyncio.gather(asyncio.to_thread(int, "x"),
                                                                                   return_exceptions=True))
            with concurrent.futures.ThreadPoolExecutor(2, initializer=seen.clear) as pool:
                futures = [pool.submit(abs, -number) for number in range(20)]
                self.note(await asyncio.wrap_future(futures[3]), await loop.run_in_executor(pool, abs, -4), seen, self.now)
                self.emit(Noted(str([each.result() for each in concurrent.futures.as_completed(futures)])))
            """), scenario=ALONE)
        self.assertEqual(["True named ['task', 'ValueError']", "5 invalid literal for int() with base 10: 'x'", "3 4 [] 1.0"],
                         self.notes("--twice")[:3])

    def test_handles_and_wrong_arguments(self):
        self.define(in_main("""
            import inspect, weakref
            loop = asyncio.get_running_loop()
            assert "context" in inspect.signature(loop.call_soon).parameters
            kept, dropped = loop.call_soon(list), weakref.ref(loop.call_soon(callback=int))
            timer = loop.call_later(delay=2, callback=int)
            await asyncio.sleep(1)
            self.note(kept, dropped(), isinstance(timer, asyncio.TimerHandle), timer.when())
            for call in (loop.call_soon, loop.create_task, lambda: loop.create_task(1), lambda: loop.call_at(callback=int),
                         lambda: loop.call_later("1", int), lambda: loop.call_soon(int, base=2), Noted,
                         lambda: conclave.WorkUnitEnded(1), lambda: asyncio.gather(asyncio.sleep(1), [])):
                try:
                    self.note("accepted", call())
                except TypeError:
                    pass
            """), scenario=ALONE)
        self.assertEqual(["<Handle list()> None True 2.0"], self.notes())

    def test_handled_failures_are_not_kept(self):
        self.define(in_main("""
            import contextlib, gc
            for _ in range(500):
                with contextlib.suppress(asyncio.TimeoutError):
                    await asyncio.gather(*(self.ask(0, Noted(""), timeout=0.001) for _ in range(3)))
            gc.collect()
            self.note(sum(isinstance(each, asyncio.Task) for each in gc.get_objects()))
            """), scenario=ALONE)
        self.assertLess(int(*self.notes()), 300)

    def test_debug_mode_and_tasks_that_resist_their_end(self):
        self.define("""
            class Mine(Base):
                def __init__(self):
                    asyncio.get_running_loop().set_debug(True)

                async def main(self):
                    while True:
                        try:
                            await self.receive()
                        except GeneratorExit:
                            pass
            """, scenario=ALONE)
        self.assertEqual("", self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace")).stderr)

    def test_an_abandoned_generator_finishes_its_cleanup(self):
        self.define(in_main("""
            async def words():
                try:
                    yield
                    yield
                finally:
                    await asyncio.sleep(1)
                    self.note(self.now)
            async for _ in words():
                break
            await asyncio.sleep(2)
            kept = words()
            await kept.__anext__()
            await asyncio.get_running_loop().shutdown_asyncgens()
            self.note("shut down")
            """), scenario=ALONE)
        self.assertEqual(["1.0", "3.0", "shut down"], self.notes())

    def test_main_begins_when_on_start_has_returned(self):
        code = """
            class Mine(Base):
                async def on_start(self):
                    await asyncio.sleep(DELAY)

                async def main(self):
                    self.note(self.now)
            """
        self.define(code.replace("DELAY", "2"))
        self.assertEqual(["2.0"], self.notes(agent=0))
        self.define(code.replace("DELAY", "20"))
        self.assertIn("Mine.on_start() has not returned, so main() has not begun", self.failure(check="no_mistakes"))

    def test_a_cancelled_reader_loses_no_message(self):
        self.define("""
            class Mine(Base):
                async def main(self):
                    self.readers = [asyncio.create_task(self.receive()) for _ in range(3)]
                    await asyncio.sleep(0)
                    self.readers[0].cancel()
                    self.send(self.id, Noted("kept"))
                    self.note((await self.readers[1])[1].text, self.readers[2].done())
            """, scenario=ALONE)
        self.assertEqual(["kept False"], self.notes())

    def test_anyio(self):
        self.define("import anyio\n" + in_main("""
            send, receive = anyio.create_memory_object_stream(1)
            async def produce(number):
                await anyio.sleep(number)
                await send.send(number)
            async with anyio.create_task_group() as group:
                for number in (2, 1, 9):
                    group.start_soon(produce, number)
                with anyio.move_on_after(3) as scope:
                    async for number in receive:
                        self.note(number, self.now)
                group.cancel_scope.cancel()
            self.note(scope.cancel_called, self.now)
            """))
        self.assertEqual(["1 1.0", "2 2.0", "True 3.0"], self.notes("--strict", agent=2))


DEADLOCK = """
    class Mine(Base):
        def __init__(self):
            self.lock = asyncio.Lock()

        @conclave.on(Noted)
        async def answer(self, sender, question):
            async with self.lock:
                return question

        async def consult(self):
            await self.ask(ASKED, Noted(""))

        async def main(self):
            async with self.lock:
                if self.id < 2:
                    await self.consult()
"""


class Waiting(PythonTest):
    def test_a_deadlock_is_a_warning_with_the_stacks(self):
        self.define(DEADLOCK.replace("ASKED", "1 - self.id"))
        for executor in ("exact", "windowed"):
            asking, locking = self.simulate("--strict", "--set", f"executor={executor}", code=CHECK_FAILED)["warnings"]
            self.assertRegex(asking, r"deadlock: .* 2 tasks wait, the first of peer\[0\], in Agent.ask\(\) "
                                     r"at mine.py:\d+ in consult, called from mine.py:\d+ in main$")
            self.assertRegex(locking, r"in Lock.acquire\(\) at mine.py:\d+ in answer$")

    @in_both_sizes
    def test_tasks_that_may_still_continue_are_not_reported(self):
        self.define(DEADLOCK.replace("ASKED", "1 - self.id"))
        settings = ("stop_at=500us", "agents.peer.workload={requests: 2, every: 20s}",
                    'faults=[{behaviour: crash, agents: "peer[0..1]", at: 1s}]')
        for index, setting in enumerate(settings):
            for executor in sample(("exact", "windowed"), 2, index):
                self.assertNotIn("nothing is scheduled", str(self.simulate("--set", setting, "--set", f"executor={executor}")))
        for waiting in ("asyncio.sleep(20)", "self.work(1e12)", "asyncio.gather(self.receive(), self.receive())"):
            self.define(in_main(f"await {waiting}").replace("class Mine(Base)", '@conclave.protocol("mine", uses_host=True)\n'
                                                                                "class Own(Base)"))
            self.assertNotIn("nothing is scheduled", str(self.simulate()))

    def test_a_wait_that_can_be_intended_is_a_note(self):
        self.define(in_main("await asyncio.Queue().get()"))
        self.assertRegex(str(self.simulate("--strict")["notes"]), r"3 tasks wait, .* in Queue.get\(\) at mine.py:\d+ in main")
        self.define(in_main("if self.id: self.spawn(self.ask(0, Noted('')))"), "faults: [{ link: loss, probability: 100% }]")
        self.assertIn("in Agent.ask()", str(self.simulate("--strict")["notes"]))

    def test_a_main_that_waits_for_an_answer_is_a_warning_unless_a_fault_explains_it(self):
        silent = "    @conclave.on(Noted)\n    async def answer(self, sender, question):\n        await asyncio.Event().wait()\n"
        for waiting in ("self.ask(0, Noted(''))", "asyncio.gather(self.spawn(self.ask(0, Noted(''))))"):
            self.define(in_main(f"if self.id: await {waiting}") + "\n" + silent, "faults: [{ link: slow, by: 1ms }]")
            warning, _, _ = self.simulate("--strict", code=CHECK_FAILED)["advisories"]
            self.assertEqual(("warning", "stuck_main"), (warning["level"], warning["kind"]))
            self.assertRegex(warning["text"], r"main\(\) cannot return: .* 2 tasks wait, the first of peer\[1\], in Agent.ask")
        for fault in ("link: loss", *(f'behaviour: {each}, agents: "peer[0]"' for each in ("crash, at: 1s", "isolate"))):
            notes = self.simulate("--strict", "--set", f"faults=[{{{fault}}}]")["notes"]
            self.assertIn("in Agent.ask()", str(notes))

    def test_a_lock_is_a_deadlock_only_if_no_message_can_release_it(self):
        for waiting in ("await asyncio.Semaphore(0).acquire()", "await asyncio.gather(hold(self.receive), hold(self.receive))",
                        "await hold(lambda: hold(self.receive))"):
            self.define(in_main(f"""
                lock = asyncio.Lock()
                async def hold(wait):
                    async with lock:
                        await wait()
                {waiting}
                """))
            self.assertIn(".acquire()", self.failure(check="no_mistakes") if "lambda" in waiting else str(self.simulate()["notes"]))

    def test_waking_another_agent_is_an_error(self):
        self.define("LIMIT = asyncio.Semaphore(1)\n" + in_main("async with LIMIT:\n    await asyncio.sleep(1)"),
                    scenario=SCENARIO.replace("count: 3", "count: 2"))
        self.assertRegex(self.failure(), r"peer\[0\] at 1 s.*of peer\[1\] is used by another agent")


class Process(PythonTest):
    def test_open_files_are_saved(self):
        self.define(textwrap.dedent("""
            import gzip
            PLAIN, PACKED = open("rows.csv", "w"), gzip.open("rows.gz", "wt")

            class Mine(Base):
                def on_start(self):
                    for file in (PLAIN, PACKED):
                        print(self.id, file=file)

            @conclave.outcome("last")
            class Last(conclave.Outcome):
                def results(self):
                    PLAIN.write("end")
                    return {}
            """))
        self.simulate()
        self.assertEqual("0\n1\n2\nend", (self.folder / "run/outputs/rows.csv").read_text())
        self.assertEqual(b"0\n1\n2\n", gzip.decompress((self.folder / "run/outputs/rows.gz").read_bytes()))

    def test_a_breakpoint_opens_the_debugger(self):
        self.define(in_main("await asyncio.sleep(2)\nbreakpoint()\nprint('continued')"), scenario=ALONE)
        ended = subprocess.run([PROGRAM, "run", "mine.yaml", "--no-trace"], cwd=self.folder, input="p self.now * 21\nc\n",
                               text=True, capture_output=True, timeout=TIME_LIMIT_S, check=True)
        self.assertRegex(ended.stdout + ended.stderr, r"(?s)42\.0.*continued")


if __name__ == "__main__":
    unittest.main()
