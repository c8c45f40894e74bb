"""The section `messages` gives each message of any protocol its guarantee, its conversation and its order."""

import json
import unittest

from support import CHECK_FAILED, CliTest, OK, PROJECT, USAGE

AWARDS = PROJECT / "scenarios/gallery/awards.yaml"
CUSTOMERS = PROJECT / "scenarios/gallery/customers.yaml"

POST = '''\
import dataclasses

import conclave

NO_PROMISES = conclave.Traits(promises=[])
Query, State, Notice = (conclave.built_in(f"delivery_{name}") for name in ("query", "state", "notice"))


@dataclasses.dataclass
class Address:
    town: str


@conclave.message(name="letter")
class Letter:
    number: int
    qos: int
    thread: str | None
    to: Address


@conclave.message(name="step")
class Step:
    job: int
    number: int
    needs: list[int]


@conclave.event(name="told")
class Told:
    what: str


class Sender(conclave.Agent):
    def post(self, message):
        self.send(self.group("consumer")[0], message)

    def on_message(self, sender, message):
        if isinstance(message, State):
            self.emit(Told(f"{message.token} {message.state}"))
        if isinstance(message, Notice):
            self.emit(Told(f"{message.body.number} {message.state}"))


def letter(number):
    """In turn a letter of a thread, a single letter, and one with `qos` 0. The towns alternate."""
    qos, thread = [(1, "budget"), (1, None), (0, None)][(number - 1) % 3]
    return Letter(number, qos, thread, Address("AB"[number % 2]))


@conclave.protocol("letters", traits=NO_PROMISES)
class Letters(Sender):
    """sends letters"""

    def on_request(self, number, payload_bytes):
        self.post(letter(number))


@conclave.protocol("tracked_letters", traits=NO_PROMISES)
class TrackedLetters(Sender):
    """sends letters, and asks for their tokens"""

    def on_request(self, number, payload_bytes):
        self.post(letter(number))
        self.send(self.id, Query(token=0))


@conclave.protocol("questions", traits=NO_PROMISES)
class Questions(conclave.Agent):
    """sends letters with ask()"""

    async def on_request(self, number, payload_bytes):
        await self.ask(self.group("consumer")[0], letter(number), timeout=5)

    @conclave.on(Letter)
    def on_letter(self, sender, message):
        return Step(0, 0, [])


@conclave.protocol("steps", traits=NO_PROMISES)
class Steps(Sender):
    """sends jobs of four steps, in which 2 and 3 need 1, and 4 needs both"""

    def on_request(self, number, payload_bytes):
        job, step = divmod(number - 1, 4)
        self.post(Step(job, step + 1, [[], [1], [1], [2, 3]][step]))


@conclave.message
class Wrapped:
    body: conclave.Record


@conclave.layer("wrapper", traits=NO_PROMISES)
class Wrapper(conclave.Layer):
    """puts each message into an envelope of its own"""

    def on_send(self, receivers, message):
        self.forward(Wrapped(message))

    @conclave.on(Wrapped)
    def on_wrapped(self, sender, wrapped):
        self.deliver(sender, wrapped.body)


@conclave.layer("swallower", traits=NO_PROMISES)
class Swallower(conclave.Layer):
    """loses one message that the reliable layer has delivered"""

    def on_start(self):
        self.seen = 0

    def on_message(self, sender, message):
        self.seen += sender != self.id
        if sender == self.id or self.seen != 2:
            self.deliver(sender, message)
'''

BANK = '''\
import conclave


@conclave.message(name="opened")
class Opened:
    account: int


@conclave.message(name="charged")
class Charged:
    account_id: int


@conclave.protocol("bank", traits=conclave.Traits(promises=[]))
class Bank(conclave.Agent):
    """opens an account, and charges two"""

    def on_start(self):
        if self.id == 0:
            for message in (Opened(1), Charged(1), Charged(2)):
                self.send(1, message)

    def on_message(self, sender, message):
        pass
'''

# A transmission takes 10 ms, and a retransmission follows after 500 ms.
SCENARIO = """\
python: [post.py]
platform: {{ star: {{ latency: 5ms }} }}
messages: [{rules}]
agents:
  - {{ group: producer, stack: [{stack}], workload: {{ requests: {requests}, every: 10ms }}{sender} }}
  - {{ group: consumer, stack: [{stack}]{receiver} }}
faults: [{faults}]
stop_at: 10s
"""
SCHEDULE = ", exactly_once: { timeout: 500ms, attempts: 5 }"
FIRST_THREE_LOST = "{ link: loss, probability: 100%, senders: producer, until: 25ms }"
SECOND_LOST = "{ link: loss, probability: 100%, senders: producer, from: 9ms, until: 11ms }"
QOS_0 = "{ when: { fields: { qos: 0 } }, delivery: best_effort }"
STEPS = "{ kinds: [step], conversation: job, id: number, after: needs }"

NODE = '''\
#!/usr/bin/python3
import json
import sys

values = set()


def send(receiver, body):
    print(json.dumps({"src": name, "dest": receiver, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        name, nodes = body["node_id"], body["node_ids"]
    if body["type"] in ("broadcast", "share"):
        values.add(body["message"])
    if body["type"] == "broadcast":
        for peer in sorted(set(nodes) - {name}):
            send(peer, {"type": "share", "message": body["message"], "about": {"shard": body["message"] % 2}})
            send(peer, {"type": "load", "qos": 0})
    if "msg_id" in body:
        answer = {"messages": sorted(values)} if body["type"] == "read" else {}
        send(message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **answer})
'''
PROGRAM = """\
messages: [%s]
agents:
  - { group: n, count: 3, stack: [exactly_once, fifo], program: [./node.py], speaks: maelstrom }
  - group: c
    count: 3
    stack: [exactly_once, fifo, maelstrom_client]
    maelstrom_client: { workload: broadcast, rate: 10, time_limit: 3s }
faults: [{ link: loss, probability: 20%% }]
"""


class RulesTest(CliTest):
    def scenario(self, rules, stack="exactly_once, fifo, witness, letters", faults="", requests=9, sender=None, receiver=""):
        self.write("post.py", POST)
        if sender is None:
            sender = SCHEDULE if "exactly_once" in stack else ""
        return self.write("rules.yaml", SCENARIO.format(rules=rules, stack=stack, faults=faults, requests=requests,
                                                        sender=sender, receiver=receiver))

    def traced(self, file, *arguments, code=OK):
        """Returns the results, and keeps the trace for events()."""
        result = self.run_json(file, "-o", "run", "--set", "results.trace=always", *arguments, code=code)
        self.trace = [json.loads(line) for line in (self.folder / "run/trace.jsonl").read_text().splitlines()]
        return result

    def events(self, name):
        return [event for event in self.trace if event.get("event") == "emitted" and event["record"]["name"] == name]

    def latencies_ms(self):
        """The latency of each of the producer's messages, in the order of their sending; None for a lost one."""
        received = {event["record"]["message"]["number"]: event["t"] for event in self.events("message_received")
                    if event["record"]["message"]["author"] == 0}
        sent = {event["record"]["number"]: event["t"] for event in self.events("message_submitted") if event["agent"] == 0}
        return [round((received[number] - at) / 1e6) if number in received else None for number, at in sent.items()]

    def advice(self, result, level, kind):
        return [each["text"] for each in result["advisories"] if each["level"] == level and each["kind"] == kind]

    def check(self, result, name):
        return next(each for each in result["checks"] if each["name"] == name)

    def error(self, *scenario, **settings):
        return self.expect(USAGE, self.conclave("validate", self.scenario(*scenario, **settings))).stderr


class GuaranteeTest(RulesTest):
    def test_each_message_chooses_its_guarantee_and_its_conversation(self):
        result = self.traced(self.scenario(f"{QOS_0}, {{ conversation: thread }}", faults=FIRST_THREE_LOST), "--strict")
        self.assertEqual([510, 510, None, 480, 10, 10, 450, 10, 10], self.latencies_ms())
        self.assertEqual([], self.advice(result, "note", "shared_variable"))

        delivery = result["outcome"]["delivery"]
        self.assertEqual([(3, 3, 2), (6, 8, 6)], [(r["sent"], r["transmissions"], r["delivered"]) for r in delivery["rules"]])
        self.assertEqual(10, round(delivery["rules"][0]["latency_ns"]["max"] / 1e6))
        self.assertEqual((6, 6), (result["work"]["messages"]["offered"], result["work"]["messages"]["completed"]))
        self.assertEqual((0, 0), (delivery["unsettled"], delivery["over_time"]["in_flight"][-1]))

    def test_a_lost_reliable_message_beside_best_effort_ones_is_a_violation(self):
        result = self.run_json(self.scenario(QOS_0, "exactly_once, swallower, witness, letters", FIRST_THREE_LOST), "--set",
                               "checks=[{ conservation: { within: 1s } }]", code=CHECK_FAILED)
        self.assertRegex(self.check(result, "conservation")["detail"], r"^message 5 of producer[^;]*$")

    def test_best_effort_skips_every_delivery_layer(self):
        duplicates = "{ link: duplicate, probability: 100% }"
        for layers in ("at_most_once", "at_least_once, per_key", "exactly_once, dag", "exactly_once, causal",
                       "exactly_once, conversations", "fifo"):
            with self.subTest(layers):
                result = self.run_json(self.scenario(QOS_0, f"{layers}, witness, letters", duplicates))
                self.assertEqual(3, result["outcome"]["delivery"]["duplicates"])
                self.assertEqual(3, result["outcome"]["delivery"]["rules"][0]["transmissions"])

    def test_a_message_that_skips_the_only_layer_is_best_effort(self):
        duplicates = "{ link: duplicate, probability: 100% }"
        for layers, expected in (("fifo", 6), ("at_most_once, fifo", 0)):
            with self.subTest(layers):
                result = self.run_json(self.scenario("{ conversation: thread }", f"{layers}, witness, letters", duplicates),
                                       "--set", "checks=[no_duplication]")
                self.assertEqual(expected, result["outcome"]["delivery"]["duplicates"])

    def test_best_effort_leaves_a_total_order(self):
        for layers in ("exactly_once, sequencer", "exactly_once, fifo, atomic_broadcast"):
            with self.subTest(layers):
                result = self.run_json(self.write("total.yaml", f"""\
messages: [{{ when: {{ fields: {{ key: 0 }} }}, delivery: best_effort }}]
agents:
  - group: peer
    count: 4
    stack: [{layers}, traffic]
    traffic: {{ pattern: all, keys: 2 }}
    workload: {{ requests: 20, every: 10ms }}
faults: [{{ link: loss, probability: 10% }}, {{ link: reorder, spread: 30ms }}]
"""))
                rule = result["outcome"]["delivery"]["rules"][0]
                self.assertEqual((40, 120, 120), (rule["messages"], rule["sent"], rule["transmissions"]))
                self.assertLess(rule["delivered"], 120)
                self.assertEqual(120, result["work"]["messages"]["completed"])
                self.assertGreater(self.check(result, "common_order")["cases"]["held"], 0)

    def test_the_first_rule_that_selects_a_message_applies(self):
        self.traced(self.scenario("{ when: { fields: { number: 2 } }, delivery: reliable }, { delivery: best_effort }",
                                  faults=FIRST_THREE_LOST, requests=4))
        self.assertEqual([None, 510, None, 10], self.latencies_ms())

    def test_a_best_effort_message_has_no_token(self):
        self.traced(self.scenario(QOS_0, "exactly_once, fifo, witness, tracked_letters", requests=4))
        self.assertEqual(["1 in_flight", "2 in_flight", "0 unknown", "3 in_flight"],
                         [event["record"]["what"] for event in self.events("told")])

    def test_the_sender_is_told_of_a_given_up_message_without_an_order(self):
        for layer in ("fifo", "dag", "causal", "conversations"):
            with self.subTest(layer):
                result = self.traced(self.scenario(
                    "{ order: none }", f"exactly_once, {layer}, witness, letters", SECOND_LOST, 3,
                    ", exactly_once: { timeout: 500ms, attempts: 1 }"))
                self.assertEqual([10, None, 10], self.latencies_ms())
                self.assertEqual(["2 dead_lettered"], [event["record"]["what"] for event in self.events("told")])
                self.assertEqual(1, result["outcome"]["delivery"]["given_up"])

    def test_a_durable_layer_stores_no_best_effort_message(self):
        durable = ", exactly_once: { durable: true }, disk: { sync: 20ms }"
        self.traced(self.scenario(QOS_0, sender=durable, receiver=durable, requests=3), "--set",
                    "agents.producer.workload.every=1s")
        self.assertEqual([50, 50, 10], self.latencies_ms())

    def test_a_message_without_an_order_is_recorded_before_its_step(self):
        receiver = ", exactly_once: { durable: true, record: before_step }, disk: { sync: 20ms }"
        self.traced(self.scenario("{ conversation: thread }", receiver=receiver, requests=2), "--set",
                    "agents.producer.workload.every=1s")
        self.assertEqual([30, 30], self.latencies_ms())


class OrderTest(RulesTest):
    def test_conversations_halve_the_latency_of_the_gallery(self):
        def mean_ns(*arguments):
            return self.run_json(CUSTOMERS, *arguments)["outcome"]["delivery"]["latency_ns"]["moments"]["mean"]

        self.assertLess(mean_ns(), 0.6 * mean_ns("--set", "messages=[]"))

    def test_a_path_names_the_conversation(self):
        for stack in ("fifo, witness, letters", "per_key, witness, letters", "conversations, witness, letters",
                      "fifo, witness, questions"):
            with self.subTest(stack):
                self.traced(self.scenario("{ kinds: [letter], conversation: to.town }", f"exactly_once, {stack}", SECOND_LOST, 4))
                self.assertEqual([10, 510, 10, 490], self.latencies_ms())

    def test_zero_is_a_conversation(self):
        self.traced(self.scenario("{ conversation: qos }", faults=FIRST_THREE_LOST, requests=6))
        self.assertEqual(480, self.latencies_ms()[5])

    def test_a_step_waits_only_for_the_steps_that_it_needs(self):
        for layer in ("dag", "conversations"):
            with self.subTest(layer):
                result = self.traced(self.scenario(STEPS, f"exactly_once, {layer}, witness, steps", SECOND_LOST, 12))
                self.assertEqual([10, 510, 10, 490] + [10] * 8, self.latencies_ms())
                self.assertEqual(12, self.check(result, "dependency_order")["cases"]["held"])

    def test_a_step_that_is_sent_to_each_receiver_separately_holds_its_dependants_at_each(self):
        self.write("loop.py", """
import conclave


@conclave.message(name="step")
class Step:
    number: int
    needs: list[int]


@conclave.protocol("loop", traits=conclave.Traits(promises=[]))
class Loop(conclave.Agent):
    def on_request(self, number, payload_bytes):
        self.broadcast(Step(0, []))  # The producer is alone in its group.
        for step in (Step(1, []), Step(2, [1])):
            for receiver in self.group("consumer"):
                self.send(receiver, step)

    @conclave.on(Step)
    def on_step(self, sender, step):
        print(f"{self.id} got {step.number}")
""")
        scenario = self.write("loop.yaml", """
python: [loop.py]
messages: [{ kinds: [step], id: number, after: needs }]
agents:
  - { group: producer, stack: [exactly_once, dag, witness, loop], workload: { requests: 1 } }
  - { group: consumer, count: 2, stack: [exactly_once, dag, witness, loop] }
faults: [{ link: loss, receivers: "consumer[0]", when: { fields: { number: 1 } }, kinds: [step], until: 1ms }]
stop_at: 200s
""")
        done = self.expect(OK, self.conclave("run", scenario))
        printed = done.stdout + done.stderr
        self.assertLess(printed.index("1 got 1"), printed.index("1 got 2"))

    def test_a_dead_letter_holds_only_its_dependants_and_the_messages_without_a_rule(self):
        sender = ", exactly_once: { timeout: 500ms, attempts: 1 }, dag: { after_dead_letter: hold }"
        rules = ", ".join(f"{{ when: {{ fields: {{ job: {job} }} }}, conversation: job, id: number, after: needs }}"
                          for job in (0, 1))
        result = self.traced(self.scenario(rules, "exactly_once, dag, witness, steps", SECOND_LOST, 9, sender))
        self.assertEqual([10, None, 10, None, 10, 10, 10, 10, None], self.latencies_ms())
        self.assertIn("6 received", self.check(result, "conservation")["detail"])

    def test_rules_choose_among_the_orders_of_conversations(self):
        rules = "{ when: { fields: { thread: budget } }, order: causal }, { when: { fields: { qos: 0 } }, order: none }"
        result = self.traced(self.scenario(rules, "exactly_once, conversations, witness, letters", SECOND_LOST, 6))
        self.assertEqual([10, 510, 10, 10, 480, 10], self.latencies_ms())
        self.assertEqual(1, self.check(result, "causal_order")["cases"]["held"])
        self.assertEqual(2, self.check(result, "fifo_order")["cases"]["held"])


class ProtocolTest(RulesTest):
    def test_bids_are_sent_once_and_all_tasks_complete(self):
        result = self.run_json(AWARDS, "--strict")
        bidding, contracts = result["outcome"]["delivery"]["rules"]
        self.assertEqual(bidding["sent"], bidding["transmissions"])
        self.assertGreater(contracts["transmissions"], contracts["sent"])
        self.assertIsNone(bidding["delivered"])
        self.assertEqual(50, result["work"]["auctioned_tasks"]["completed"])
        self.assertLess(result["metrics"]["messages_sent"],
                        0.5 * self.run_json(AWARDS, "--set", "messages=[]")["metrics"]["messages_sent"])

    def test_best_effort_heartbeats_do_not_keep_a_run_going(self):
        stacks = {"{ kinds: [hierarchy_beat], delivery: best_effort }": """\
  - { group: member, count: 6, stack: [exactly_once, fifo, hierarchy_member] }
  - { group: owner, stack: [exactly_once, fifo, job_owner], job_owner: { job: { tasks: 4 } }, workload: { requests: 2 } }
""", "{ when: { phase: heartbeat }, delivery: best_effort }": """\
  - { group: replica, count: 3, stack: [exactly_once, fifo, raft] }
  - { group: client, stack: [exactly_once, fifo, consensus_client], workload: { requests: 5 } }
"""}
        for rule, agents in stacks.items():
            with self.subTest(rule):
                file = self.write("beats.yaml", f"messages: [{rule}]\nagents:\n{agents}stop_at: 1h\n")
                beats = self.run_json(file, "--strict")["outcome"]["delivery"]["rules"][0]
                self.assertEqual(beats["sent"], beats["transmissions"])
                self.assertIn(beats["messages"], range(1, 2000))

    def test_a_byzantine_replica_sends_through_the_rules(self):
        file = self.write("lies.yaml", """\
messages: [{ when: { role: proposal }, conversation: proposal.view }]
agents:
  - { group: replica, count: 4, stack: [exactly_once, fifo, pbft] }
  - { group: client, stack: [exactly_once, fifo, consensus_client], workload: { requests: 5 } }
faults: [{ behaviour: withhold_votes, agents: "replica[1]" }]
""")
        result = self.run_json(file, "--set", "messages[+]={ when: { role: vote } }")
        honest = self.run_json(file, "--set", "messages[+]={ when: { role: vote } }", "--set", "faults=[]")
        self.assertLess(*(each["outcome"]["delivery"]["rules"][1]["sent"] for each in (result, honest)))

    def test_rules_read_the_members_of_json_messages(self):
        self.write("node.py", NODE).chmod(0o755)
        rules = f"{QOS_0}, {{ when: {{ phase: share }}, conversation: about.shard }}"
        result = self.traced(self.write("program.yaml", PROGRAM % rules))
        loads, shares = result["outcome"]["delivery"]["rules"]
        self.assertEqual((shares["sent"], shares["sent"]), (loads["sent"], loads["transmissions"]))
        self.assertGreater(shares["transmissions"], shares["sent"])
        self.assertEqual(2, len({event["record"]["conversation"] for event in self.events("message_selected")
                                 if event["record"]["rule"] == 1}))

        result = self.run_json(self.write("program.yaml", PROGRAM % "{ when: { phase: share }, conversation: abuot.shard }"),
                               code=CHECK_FAILED)
        self.assertRegex(self.advice(result, "warning", "unknown_name")[0], r"`messages\[0\].conversation`.*did you mean `about`")

    def test_faults_see_neither_labels_nor_optional_fields(self):
        for fields in ("{ rule: 0 }", "{ thread: budget }"):
            with self.subTest(fields):
                self.traced(self.scenario("{ conversation: thread }", requests=2, faults=f"""
                    {{ link: loss, probability: 100%, when: {{ fields: {fields} }} }},
                    {{ link: loss, probability: 100%, kinds: [letter], when: {{ fields: {{ number: 2 }} }}, until: 1s }}"""),
                            "--set", "expect.warnings=[idle_link_fault]")
                self.assertEqual([10, 1510], self.latencies_ms())

    def test_a_sweep_varies_a_rule(self):
        self.scenario(QOS_0, faults=FIRST_THREE_LOST)
        self.write("sweep.yaml", """\
scenario: rules.yaml
parameters: [{ grid: { "messages[0].delivery": [reliable, best_effort] } }]
metrics: { delivered: "outcome.delivery.rules[0].delivered" }
repetitions: 1
""")
        table = self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", "1")).stdout
        self.assertRegex(table, r"reliable +best_effort\n +3 +2\n")

    def test_a_search_loses_a_best_effort_message_inside_a_reliable_layer(self):
        self.write("count.py", '''\
import conclave


@conclave.protocol("counter", traits=conclave.Traits(promises=[]))
class Counter(conclave.Agent):
    """needs every message"""

    def on_start(self):
        self.expected = 1

    def on_request(self, number, payload_bytes):
        self.send(self.group("reader")[0], Count(number))

    def on_message(self, sender, message):
        if isinstance(message, Count):
            assert message.number == self.expected
            self.expected += 1


@conclave.message(name="count")
class Count:
    number: int
''')
        file = self.write("count.yaml", """\
python: [count.py]
messages: [{ kinds: [count], delivery: best_effort }]
stop_at: 10s
agents:
  - { group: writer, stack: [exactly_once, fifo, counter], workload: { requests: 3, every: 1s } }
  - { group: reader, stack: [exactly_once, fifo, counter] }
""")
        search = ("explore", file, "--schedules", "60", "--jobs", "1",
                  *(f"--without={kind}" for kind in ("delays", "duplicates", "restarts", "pauses")))
        self.expect(CHECK_FAILED, self.conclave(*search))
        self.expect(OK, self.conclave(*search, "--set", "messages[0].delivery=reliable"))


class DiagnosticsTest(RulesTest):
    def test_an_unknown_kind_or_field_is_an_error_with_the_near_name(self):
        for rule, expected in {
            "{ kinds: [leter] }": r"3:22: error: unknown kind of message `leter`(?s:.*)did you mean `letter`",
            "{ kinds: [letter], conversation: thraed }": r"`letter` has no field `thraed`(?s:.*)did you mean `thread`",
            "{ kinds: [letter, step], conversation: job }": r"`letter` has no field `job`",
            "{ kinds: [letter], when: { fields: { qoss: 0 } } }": r"`letter` has no field `qoss`(?s:.*)did you mean `qos`",
            "{ conversation: thraed }": r"no kind of message has a field `thraed`(?s:.*)did you mean `thread`",
            "{ kinds: [hierarchy_delegate], conversation: what.jbo }": r"has no field `what.jbo`(?s:.*)did you mean `job`",
            "{ kinds: [letter], conversation: qos.level }": r"`letter` has no field `qos.level`",
            "{ kinds: [] }": r"`kinds` is empty",
            "{ when: { nth: 1 } }": r"unknown key `nth`",
            "{ after: needs }": r"no rule has an `id`",
            "{ order: causal }": r"no stack offers the order `causal`(?s:.*)`causal` or `conversations`",
        }.items():
            with self.subTest(rule):
                self.assertRegex(self.error(rule), expected)

    def test_a_rule_that_the_stack_contradicts_is_an_error(self):
        self.assertIn("no stack has a reliable layer", self.error("{ delivery: reliable }", "fifo, letters"))
        self.assertIn("`sequencer` gives all messages", self.error("{ conversation: thread }", "exactly_once, sequencer, letters"))
        self.assertIn("`flood` in the stack of `producer`", self.error(QOS_0, "flood, letters"))

    def test_a_rule_that_selects_nothing_warns(self):
        result = self.run_json(self.scenario("{ order: none }, { kinds: [letter] }"))
        self.assertEqual(["`messages[1]` selected no message; only the first rule that selects a message applies"],
                         self.advice(result, "warning", "unused_rule"))

    def test_a_phase_that_the_protocol_lacks_fails_the_run(self):
        def warning(phase, kind, code):
            result = self.run_json(PROJECT / "scenarios/delivery/pbft_with_layer.yaml", "--set",
                                   f"messages=[{{ when: {{ phase: {phase} }} }}]", code=code)
            return self.advice(result, "warning", kind)[0]

        self.assertIn("did you mean `commit`", warning("comit", "unknown_name", CHECK_FAILED))
        self.assertIn("none had the phase `echo`", warning("echo", "unknown_name", CHECK_FAILED))
        self.assertIn("none had the phase `view_change`", warning("view_change", "unused_rule", OK))

    def test_a_field_that_no_selected_message_has_warns(self):
        result = self.run_json(self.scenario("{ conversation: job }"), code=CHECK_FAILED)
        self.assertRegex(self.advice(result, "warning", "unknown_name")[0], "the field `job`, which is missing from `letter`")

    def test_a_kind_without_the_field_keeps_the_order_of_the_stack_and_is_named(self):
        self.write("bank.py", BANK)
        scenario = self.write("bank.yaml", """\
python: [bank.py]
messages: [{ conversation: account }]
agents: [{ group: node, count: 2, stack: [exactly_once, fifo, witness, bank] }]
faults: [{ link: slow, by: 100ms, when: { fields: { account_id: 1 } } }]
stop_at: 5s
""")
        result = self.traced(scenario)
        self.assertEqual([1, 2, 3], [event["record"]["message"]["number"] for event in self.events("message_received")])
        self.assertRegex(self.advice(result, "warning", "kind_without_field")[0], "`account`, which is missing from `charged`")

        result = self.run_json(scenario, "--set", "messages=[{ conversation: account }, { conversation: account_id }]")
        self.assertEqual([], self.advice(result, "warning", "kind_without_field"))

    def test_settled_conversations_have_no_limit(self):
        scenario = self.write("many.yaml", """\
agents:
  - { group: a, stack: [fifo, traffic], traffic: { to: b, conversations: 1050000, burst: 100 },
      workload: { requests: 10500, every: 10ms } }
  - { group: b, stack: [fifo, traffic] }
promised_checks: false
""")
        self.assertEqual(1_050_000, self.run_json(scenario)["work"]["messages"]["completed"])

    def test_an_unknown_dependency_warns(self):
        result = self.run_json(self.scenario(f"{{ when: {{ fields: {{ number: 1 }} }}, order: none }}, {STEPS}",
                                             "exactly_once, dag, witness, steps", requests=4), code=CHECK_FAILED)
        self.assertRegex(self.advice(result, "warning", "unknown_dependency")[0], r"ignored 2 dependencies.*named `1` at 0.01")

    def test_a_layer_notes_that_nothing_tells_its_messages_apart(self):
        for layer, rule in (("per_key", "{ conversation: job }"), ("dag", STEPS), ("conversations", "{ conversation: job }")):
            with self.subTest(layer):
                stack = f"exactly_once, {layer}, witness, steps"
                notes = self.advice(self.run_json(self.scenario("", stack)), "note", "no_effect")
                self.assertRegex(notes[0], f"`agents.producer.{layer}`.*nothing tells its messages apart")
                self.assertEqual([], self.advice(self.run_json(self.scenario(rule, stack)), "note", "no_effect"))

    def test_a_key_that_no_layer_reads_gets_a_note_and_changes_nothing(self):
        for rule, layers, option in (("{ conversation: thread }", "exactly_once, causal", "messages[0].conversation"),
                                     ("{ id: number }", "exactly_once, fifo", "messages[0].id")):
            with self.subTest(rule):
                result = self.traced(self.scenario(rule, f"{layers}, witness, letters", SECOND_LOST, 3), "--strict")
                self.assertEqual([10, 510, 500], self.latencies_ms())
                self.assertIn(f"`{option}` has no effect", self.advice(result, "note", "no_effect")[0])

        result = self.run_json(self.scenario(QOS_0, "letters"), "--strict")
        self.assertIn("no stack has a delivery layer", self.advice(result, "note", "no_effect")[0])

    def test_a_layer_that_does_not_know_rules_is_never_skipped_and_gets_a_note(self):
        result = self.traced(self.scenario(QOS_0, "exactly_once, wrapper, witness, letters", FIRST_THREE_LOST, 3))
        self.assertEqual([510, 510, 510], self.latencies_ms())
        self.assertIn("`messages` may have no effect on `wrapper`", self.advice(result, "note", "no_effect")[0])


if __name__ == "__main__":
    unittest.main()
