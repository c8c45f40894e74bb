"""A protocol whose agents run random asyncio programs.

Each operation emits an event and draws from the agent's one random stream, so any change in the order of callbacks changes the
fingerprint. Delays are multiples of the latency, so that timers and messages often coincide.
"""

import asyncio
import contextvars
import inspect
import random
import time

import conclave

DELAYS = (0, 1e-10, 0.001, 0.002, 0.002, 0.004, 0.004, 0.008, 0.02)
HANDLED = (KeyError, asyncio.TimeoutError, asyncio.CancelledError, conclave.InvalidSignature)
variable = contextvars.ContextVar("variable", default=0)


@conclave.event
class Did:
    text: str


@conclave.message
class Quick:
    value: int


@conclave.message(signed=True)
class Slow:
    value: int


@conclave.message
class Letter:
    value: int


def delay():
    return random.choice(DELAYS)


def outcome(value):
    return type(value).__name__ if isinstance(value, BaseException) else value


class Programs(conclave.Agent):
    def __init__(self):
        self.loop = asyncio.get_running_loop()
        self.queue, self.lock, self.tasks, self.handles, self.questions = asyncio.Queue(), asyncio.Lock(), [], [], []
        self.loop.set_exception_handler(lambda loop, context: self.log("handler", outcome(context["exception"])))
        self.shared_question = Quick(0)
        self.leaves = [self.sleep, self.sleep, self.question, self.question, self.schedule, self.cancel, self.fail, self.future,
                       self.hand_over, self.set_variable, self.busy, self.letter, self.thread, self.generator]
        self.branches = [self.gather, self.gather, self.background, self.first, self.locked]
        if not self.portable:
            self.branches += [self.wait_for, self.shield, self.gather_futures, self.task_group]

    def log(self, *values):
        self.emit(Did(str((*values, variable.get(), float(self.loop.time()), random.randrange(100)))))

    async def program(self, depth):
        for _ in range(random.randint(1, 3)):
            operation = random.choice(self.branches if depth and random.random() < 0.6 else self.leaves)
            result = await (operation(depth - 1) if operation in self.branches else operation())
            self.log(operation.__name__, result, asyncio.current_task().get_name())
        return random.randrange(100)

    async def guarded(self, depth):
        try:
            return await self.program(depth)
        except HANDLED as error:
            self.log("caught", outcome(error))

    # Inputs.

    async def main(self):
        while True:
            sender, letter = await self.receive()
            self.log("received", sender, letter)
            if letter.value % 2:
                await asyncio.sleep(delay())
            if letter.value:
                self.reply(sender, letter, Letter(0))

    async def on_request(self, number, payload_bytes):
        await self.guarded(3)

    def on_timer(self, key):
        self.log("timer", key)
        while self.questions:
            self.reply(*self.questions.pop(), Letter(0))

    @conclave.on(Quick)
    def quick(self, sender, question):
        variable.set(sender)
        if self.blocks and random.random() < 0.3:
            time.sleep(delay())
        if random.random() < 0.7:
            return question
        self.questions.append((sender, question))
        self.set_timer(random.choice((0, "late")), delay())

    @conclave.on(Slow)
    async def slow(self, sender, question):
        await self.guarded(0)
        return Slow(question.value + 1) if question.value else None

    # Operations without subprograms.

    async def sleep(self):
        return await random.choice((asyncio.sleep, asyncio.tasks.sleep))(delay(), 1)

    async def question(self):
        message = random.choice((self.shared_question, *(kind(random.randrange(9)) for kind in (Quick, Slow, Letter))))
        return (await self.ask(random.choice(self.peers), message, random.choice((None, 0.05, delay())))).value

    async def schedule(self):
        call = random.choice(((self.log, "called"), ({}.pop, 0), (self.queue.put_nowait, 1), (self.repeat, 40)))
        context = random.choice((None, contextvars.Context()))
        method, *when = random.choice(((self.loop.call_soon,), (self.loop.call_later, delay()),
                                       (self.loop.call_at, round(self.now, 2))))
        self.handles.append(method(*when, *call, context=context))

    def repeat(self, times):
        if times:
            self.loop.call_later(0, self.repeat, times - 1)

    async def cancel(self):
        return [random.choice(each[-3:]).cancel() for each in (self.tasks, self.handles) if each]

    async def fail(self):
        if random.random() < 0.5:
            raise KeyError
        for _ in range(random.choice((1, 2, 70))):
            await asyncio.sleep(0)

    async def future(self):
        future = self.loop.create_future()
        future.add_done_callback(lambda done: self.log("done", hash(done)))
        self.loop.call_later(delay(), lambda: future.done() or future.set_result(2))
        return await future

    async def hand_over(self):
        self.loop.call_later(delay(), self.queue.put_nowait, 2)
        return await self.queue.get()

    async def set_variable(self):
        variable.set(random.randrange(100))

    async def busy(self):
        (time.sleep if self.blocks and random.random() < 0.5 else self.spend)(delay() / 2)

    async def letter(self):
        self.send(random.choice(self.peers), Letter(random.randrange(3)))

    async def thread(self):
        if self.blocks and not self.portable:
            return await asyncio.to_thread(lambda: asyncio.run(self.sleep()))
        return await asyncio.to_thread(variable.get)

    async def generator(self):
        async def numbers():
            try:
                yield 1
            finally:
                await asyncio.sleep(delay())
        async for number in numbers():
            return number

    # Operations with subprograms.

    async def gathered(self, awaitables):
        gather = inspect.unwrap(asyncio.gather) if self.standard_gather else asyncio.gather
        return list(map(outcome, await gather(*awaitables, return_exceptions=random.random() < 0.5)))

    async def gather(self, depth):
        programs = [self.program(depth) for _ in range(random.randrange(4))]
        return await self.gathered(programs + programs[:random.randrange(2)])

    async def background(self, depth):
        self.tasks.append(random.choice((self.spawn, asyncio.create_task))(self.guarded(depth)))

    async def first(self, depth):
        tasks = [asyncio.create_task(self.guarded(depth)) for _ in range(3)]
        done, pending = await asyncio.wait(tasks, timeout=delay(), return_when=asyncio.FIRST_COMPLETED)
        return [task.get_name() for task in done], [task.cancel() for task in pending]

    async def locked(self, depth):
        async with self.lock:
            await self.sleep()
        return await self.program(depth)

    # Those whose order of callbacks depends on the version of Python.

    async def wait_for(self, depth):
        return await asyncio.wait_for(self.guarded(depth), delay())

    async def shield(self, depth):
        return await asyncio.shield(self.guarded(depth))

    async def gather_futures(self, depth):
        tasks = [asyncio.create_task(self.guarded(depth)) for _ in range(2)]
        self.tasks += tasks
        await self.sleep()
        return await self.gathered(tasks)

    async def task_group(self, depth):
        if hasattr(asyncio, "TaskGroup"):
            async with asyncio.timeout(delay()), asyncio.TaskGroup() as group:
                for _ in range(2):
                    group.create_task(self.guarded(depth))


@conclave.protocol("awaiting")
class Awaiting(Programs):
    """random programs that only await"""
    portable: bool = conclave.option(False)
    standard_gather: bool = conclave.option(False)
    blocks = False


@conclave.protocol("blocking", blocking=True)
class Blocking(Awaiting):
    """random programs that also block"""
    blocks = True
