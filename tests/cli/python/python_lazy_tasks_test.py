"""An `async` handler gets its task only when it needs one, and cannot tell the difference."""

import json
import textwrap
import unittest

from python_support import PythonTest

# With `at_once`, a callback is ready before the handler's coroutine, which therefore gets its task before its first step.
PROTOCOL = """
import contextvars, gc, sys, traceback
variable = contextvars.ContextVar("variable", default="unset")

@conclave.message
class Go:
    pass

class Mine(Base):
    at_once: bool = conclave.option(False)

    async def on_start(self):
        self.loop = asyncio.get_running_loop()
        if self.id == 0:
            self.send(1, Go())

    @conclave.on(Go)
    def go(self, sender, message):
        if self.at_once:
            self.loop.call_soon(int)
        self.set_timer("later", 1)
        return self.handle()

    def on_timer(self, key):
        task = asyncio.create_task(asyncio.sleep(0))
        self.note("later", variable.get(), task.get_name(), hash(task), self.describe(getattr(self, "task", None)))

    def describe(self, task):
        if task is None or not task.done() or task.cancelled():
            return task and (repr(task), getattr(task, "cancelling", int)())
        error = task.exception()
        return repr(task), error and [frame.name for frame in traceback.extract_tb(error.__traceback__)]

    async def handle(self):
"""
HANDLERS = {
    "returns": """
        self.loop.call_soon(self.note, "callback", variable.get())
        variable.set("set")
        self.note("handler")
        """,
    "reads its task": """
        first = asyncio.create_task(asyncio.sleep(0))
        self.task = task = asyncio.current_task()
        task.add_done_callback(lambda _: self.note("done"))
        self.loop.call_soon(lambda: self.note("callback", asyncio.current_task()))
        self.note(first.get_name(), repr(task), hash(task), task.get_coro().__name__, task.get_stack()[-1].f_code.co_name)
        self.note(task is asyncio.current_task(self.loop))
        return 7, 8
        """,
    "lists the tasks": """
        self.note(sorted(task.get_name() for task in asyncio.all_tasks()), asyncio.current_task() in asyncio.all_tasks())
        """,
    "waits": """
        token = variable.set("set")
        self.loop.call_soon(self.note, "callback")
        await asyncio.sleep(0)
        self.note(variable.get(), asyncio.current_task().get_name())
        await asyncio.sleep(0.5)
        variable.reset(token)
        self.note(self.now)
        """,
    "times out": """
        try:
            await asyncio.wait_for(asyncio.Event().wait(), 0.25)
        except asyncio.TimeoutError:
            self.note(self.now)
        """,
    "shares a deadline": """
        for name in "ab":
            self.loop.call_later(0.5, self.note, name)
        await asyncio.sleep(0.5)
        self.note("handler")
        """,
    "waits for good": """
        lock = asyncio.Lock()
        async with lock, lock:
            pass
        """,
    "cancels itself and returns": """
        self.task = asyncio.current_task()
        self.task.cancel("why")
        """,
    "cancels itself and waits": """
        self.task, future = asyncio.current_task(), self.loop.create_future()
        self.task.cancel("why")
        try:
            await future
        except asyncio.CancelledError as error:
            self.note(error.args, future.cancelled(), self.describe(self.task))
        """,
    "raises": """
        self.loop.call_soon(self.note, "callback")
        raise KeyError("mine")
        """,
    "shows its exception": """
        task = asyncio.current_task()
        self.loop.call_soon(lambda: self.note(self.describe(task)))
        task.cancel()
        raise KeyError("mine")
        """,
    "raises a cancellation": """
        raise asyncio.CancelledError("mine")
        """,
    "exits": """
        sys.exit(3)
        """,
}
FAILING = {"raises", "shows its exception", "raises a cancellation", "exits", "waits for good"}


class LazyTasks(PythonTest):
    def outcome(self, handler, at_once):
        self.define(PROTOCOL + textwrap.indent(textwrap.dedent(handler), " " * 8))
        done = self.conclave("run", "mine.yaml", "--json", "--out=run", f"--set=agents.peer.mine.at_once={str(at_once).lower()}")
        self.assertTrue(done.stdout, done.stderr)
        result = json.loads(done.stdout)
        return {"noted": [line["record"]["text"] for line in self.emitted("noted")],
                **{key: result.get(key) for key in ("verdict", "fingerprint", "checks", "warnings", "notes")}}

    def test_a_handler_behaves_as_in_a_task_that_is_made_at_once(self):
        for name, handler in HANDLERS.items():
            with self.subTest(name):
                expected = self.outcome(handler, at_once=True)
                self.assertEqual("fail" if name in FAILING else "pass", expected["verdict"], expected)
                self.assertEqual(expected, self.outcome(handler, at_once=False))

    def test_a_handler_that_never_waits_has_no_task(self):
        handler = """
            await self.loop.shutdown_default_executor()  # it returns at once
            tasks = [each for each in gc.get_objects() if isinstance(each, asyncio.Task) and not each.done()]
            self.note(len(tasks) if sys.version_info >= (3, 11) else int(self.at_once))
            """
        self.assertEqual(["1", "0"], [self.outcome(handler, at_once)["noted"][0] for at_once in (True, False)])


if __name__ == "__main__":
    unittest.main()
