"""Reports name the stuck work of every family, and stay readable with a thousand agents."""

import collections
import re
import unittest
from xml.etree import ElementTree

from report_test import Pages
from support import CHECK_FAILED, OK, PROJECT, SMALL, CliTest

SVG = "{http://www.w3.org/2000/svg}"


def scenario(agents, faults, check, hosts=8, stop_at="20s"):
    return (f"seed: 3\nplatform: {{ star: {{ hosts: {hosts}, latency: 2ms }} }}\nagents: [{', '.join(agents)}]\n"
            f"faults: [{faults}]\nstop_at: {stop_at}\nchecks: [{check}]\n")


def raft(count, faults, within):
    return scenario([f"{{ group: replica, count: {count}, stack: [raft], raft: {{ election_timeout: 1s, heartbeat: 300ms }} }}",
                     "{ group: client, count: 1, stack: [consensus_client], workload: { requests: 2, start: 2s } }"],
                    faults, f"{{ progress: {{ within: {within} }} }}", count + 1, "3s")


def jobs(count, faults, within):
    return scenario(["{ group: member, count: 5, stack: [hierarchy_member] }",
                     "{ group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 12, work: 1Gf } }, "
                     f"workload: {{ requests: {count} }} }}"], faults, f"{{ completion: {{ within: {within} }} }}", stop_at="10s")


class Stalls(CliTest):
    def explained(self, text):
        """The texts of the drawing, a line each. Keeps the drawing in `self.drawing`."""
        source = text if hasattr(text, "exists") else self.write("a.yaml", text)
        self.expect(OK, self.conclave("report", source, "-o", "why.svg"))
        self.drawing = ElementTree.parse(self.folder / "why.svg").getroot()
        return "\n".join(element.text or "" for element in self.drawing.iter(SVG + "text"))

    def assert_steps(self, text, *patterns):
        explanation = self.explained(text)
        self.assertRegex(explanation, re.compile(".*".join(patterns), re.DOTALL))
        return explanation

    def test_a_request_waits_for_a_quorum(self):
        told = self.assert_steps(
            SMALL + 'faults: [{ link: jitter, mean: 1ms }, { behaviour: crash, agents: "replica[3]", at: 50ms },\n'
                    '  { link: partition, between: ["replica[2]", "replica[0..1]"], from: 80ms }]\n',
            r"replica\[3\] crashes", r"80 ms\npartition between replica\[2\] and replica\[0..1\] begins",
            r"request 2 of client\[0\] waits until the end for a quorum of votes", "blocked by a partition")
        self.assertNotIn("delayed", told)  # the failure does not need the jitter
        self.assertEqual(2, len(self.drawing.findall(SVG + "rect[@class='down']")))  # the legend and replica[3]

    def test_a_request_waits_in_its_client(self):
        busy = SMALL.replace("requests: 3, every: 100ms }", "requests: 40, every: 1ms }, consensus_client: { outstanding: 1 }")
        self.assert_steps(busy.replace("within: 1s", "within: 50ms"),
                          r"waits [\w. ]+ for its turn in the client",
                          r"request \d+ of client\[0\] ends \(the last of \d+ ahead of it\)")

    def test_a_broadcast_waits_for_withheld_votes(self):
        self.assert_steps("agents: [{ group: replica, count: 4, stack: [bracha], workload: { requests: 2, every: 100ms } }]\n"
                          'faults: [{ behaviour: withhold_votes, agents: "replica[2..3]" }]\n',
                          r"broadcast 1 of replica\[0\] waits [\w. ]+ for a quorum",
                          r"replica\[2..3\] withhold “bracha echo” messages")

    def test_a_task_waits_for_bids(self):
        self.assert_steps(
            scenario(["{ group: seller, count: 1, stack: [auctioneer], workload: { requests: 4, every: 500ms } }",
                      "{ group: bidder, count: 3, stack: [bidder] }"],
                     "{ link: partition, between: [seller, bidder], from: 800ms }", "{ auction_progress: { done: 100% } }"),
            "800 ms\npartition between seller and bidder begins", r"task 3 of seller\[0\] waits [\w. ]+ for a feasible bid",
            r"“call for bids” messages from seller\[0\] to bidder\[0..2\]")

    def test_a_job_waits_for_an_earlier_one_and_not_for_a_crash(self):
        told = self.assert_steps(jobs(2, '{ behaviour: crash, agents: "member[4]", at: 4s }', "5s"),
                                 r"job 2 of owner\[0\] waits [\w. ]+ for a free worker",
                                 r"job 1 of owner\[0\] ends; job 2 of owner\[0\] has been behind it for 2.9\d* s")
        self.assertNotIn("crash", told)

    def test_a_job_waits_for_its_lost_result(self):
        self.assert_steps(jobs(1, "{ link: partition, between: [owner, member], from: 1s }", "7s"),
                          r"waits [\w. ]+ for its result to reach the owner", r"to owner\[0\] (is|are) blocked by a partition")

    def test_a_job_waits_for_a_task_that_fits_no_worker(self):
        text = jobs(1, "", "7s").replace("work: 1Gf", "work: 1Gf, memory: 8GB")
        self.assert_steps(text.replace("[hierarchy_member]", "[hierarchy_member], hierarchy_member: { memory: 1GB }"),
                          r"that task is never settled \(12 tasks stay open in all\)")

    def test_a_message_waits_for_its_retransmission(self):
        self.assert_steps(
            scenario(["{ group: a, count: 1, stack: [at_least_once, traffic], traffic: { to: b }, "
                      "workload: { requests: 2, every: 1s } }", "{ group: b, count: 1, stack: [at_least_once, traffic] }"],
                     "{ link: partition, between: [a, b], from: 800ms, until: 4s }", "{ conservation: { within: 1s } }"),
            r"a\[0\] submits message 2, which waits [\w. ]+ for its arrival", "blocked by a partition", r"a timer of a\[0\] fires",
            "delivers message 2")

    def test_a_message_waits_in_the_queue_of_a_link(self):
        self.assert_steps(
            scenario(["{ group: a, count: 1, stack: [at_most_once, traffic], traffic: { to: b }, "
                      "workload: { requests: 20, every: 1ms, payload: 10MB } }",
                      "{ group: b, count: 1, stack: [at_most_once, traffic] }"], "", "{ conservation: { within: 1s } }"),
            r"waits [\w. ]+ for its arrival", "the rest is queueing and transmission")

    def test_a_bundle_waits_for_agreement(self):
        self.assert_steps(scenario(["{ group: robot, count: 4, stack: [cbba], cbba: { tasks: 8, capacity: 2 } }"], "",
                                   "cbba_bundles", stop_at="3ms"), r"the bundle of robot\[0\] waits [\w. ]+ for agreement")

    def test_a_missed_peer_is_shown_with_what_its_neighbours_did(self):
        told = self.explained(scenario(
            ["{ group: peer, count: 30, overlay: { random_regular: { degree: 4 } }, stack: [forward_once, gossip_peer], "
             "forward_once: { fanout: 2 }, workload: { requests: 1 } }"], "", "coverage", 30))
        missed, neighbour = re.search(r"(peer\[\d+\]) never received it, although (peer\[\d+\])", told).groups()
        others = re.search(rf"{re.escape(neighbour)} has the message, and sends it to (.*), not to {re.escape(missed)}", told)
        self.assertTrue(others, told)
        self.assertLessEqual({missed, neighbour}, set(told.split("\n")))

    def test_a_detection_waits_for_a_suspicion_to_time_out(self):
        self.assert_steps(scenario(["{ group: node, count: 8, stack: [swim] }"], '{ behaviour: crash, agents: "node[2]", at: 2s }',
                                   "{ failure_detection: { within: 2s } }"),
                          r"the failure of node\[2\] waits [\w. ]+ for the suspicion to time out", r"lists node\[2\] as dead")

    def test_a_conversation_waits_for_a_lost_reply(self):
        self.assert_steps(
            scenario(["{ group: provider, count: 1, stack: [model_provider], "
                      "model_provider: { models: [{ name: a, first_token: 1s }] } }",
                      "{ group: user, count: 1, stack: [model_client], workload: { requests: 1 }, "
                      "model_client: { calls: { input_tokens: 10, output_tokens: 10 } } }"],
                     "{ link: partition, between: [user, provider], at: 500ms, lasts: 5s }",
                     "{ model_progress: { within: 10s } }", stop_at="1h"),
            r"conversation 1 of user\[0\] waits [\w. ]+ for the replies", "blocked by a partition")

    def test_a_passing_run_follows_one_slot(self):
        told = self.explained(SMALL.replace("pbft", "raft").replace("every: 100ms", "every: 50ms"))
        self.assertEqual({"1"}, set(re.findall(r"request (\d+)", told)))
        self.assertEqual(1, len(set(re.findall(r"slot (\d+)", told))), told)
        self.assertIn("has seen a quorum", told)

    def test_the_voters_of_large_quorums_share_lanes(self):
        seven = (PROJECT / "scenarios/byzantine/two_faced_f_plus_1.yaml").read_text()
        forty = seven.replace("count: 7", "count: 40").replace("f: 2", "f: 13").replace("[0..2]", "[0..19]")
        self.assert_steps(forty.replace("stop_at: 10s", "stop_at: 50ms"), r"\d+ × replica", "voted for both")
        self.assertLess(len(self.drawing.findall(SVG + "line[@class='lane']")), 15)


class Page(Pages):
    def lanes(self):
        """The names and the number of shaded bands in the saved space-time diagram."""
        drawing = ElementTree.fromstring(self.browser.run("""new Promise(done => setTimeout(() => {
            URL.createObjectURL = blob => (blob.text().then(done), "");
            HTMLAnchorElement.prototype.click = () => {};
            document.querySelector("[title='Save the current view as SVG']").click();
        }, 200))"""))
        return ([text.text for text in drawing.findall(f".//{SVG}text[@class='lane']")],
                len(drawing.findall(f".//{SVG}rect[@class='down']")))

    def test_a_thousand_agents_share_lanes_but_leaders_and_faulty_agents_do_not(self):
        faults = '{ behaviour: crash, agents: "replica[900..999]", at: 1500ms }, { behaviour: silent, agents: "replica[777]" }'
        self.open(self.report(self.write("a.yaml", raft(1000, faults, "1ms"))))
        names, shaded = self.lanes()
        self.assertLess(len(names), 25)
        self.assertIn("⚠ replica[777]", names)
        self.assertRegex("\n".join(names), r"★ replica\[\d+\]\n")
        self.assertEqual(sum(name.startswith("○") for name in names), shaded)
        self.assertGreater(shaded, 0)
        self.browser.run("document.querySelector('.lanes button').click()")
        self.assertTrue(self.browser.run("document.activeElement.matches('.lanes select')"))
        self.assertGreater(sum(name.startswith("○") for name in self.lanes()[0]), shaded + 5)
        self.assertIn("fails without any fault", self.text("[aria-label='cause test']"))
        self.assertIn("request 1 of client[0]", self.text(".stuck"))
        self.assertNotIn("were down after a crash", self.text("main"))

    def test_the_gantt_chart_has_a_bar_for_each_attempt_and_time_slice(self):
        for name, record, label in (("review_loop", "attempt_failed", r", (failed|rejected|limit reached): "),
                                    ("priorities", "task_preempted", ", preempted: ")):
            with self.subTest(name):
                self.expect(OK, self.conclave("run", PROJECT / f"scenarios/hierarchy/{name}.yaml", "--trace", "--out", "out"))
                trace = (self.folder / "out/trace.jsonl").read_text()
                emitted = collections.Counter(re.findall(r'"record":\{"name":"(\w+)"', trace))
                self.open(self.report("out"))
                bars = self.browser.run("""[...document.querySelectorAll("[aria-label='Task execution'] .bar title")]
                    .map(title => title.textContent)""")
                self.assertEqual(emitted["task_started"] + emitted["task_resumed"], len(bars))
                self.assertGreater(emitted[record], 0)
                self.assertEqual(emitted[record], sum(bool(re.search(label, bar)) for bar in bars))
                self.assertEqual(record == "attempt_failed", any(", attempt 2" in bar for bar in bars))

    def test_a_folder_without_a_test_says_so_and_runs_nothing(self):
        self.write("a.yaml", SMALL + 'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 50ms }]\n')
        self.expect(CHECK_FAILED, self.conclave("run", "a.yaml", "--out", "out"))
        self.open(self.report("out"))
        self.assertIn("crash of replica[2..3]", self.text("[aria-label='cause test']"))
        verdict = self.folder / "out/verdict.json"
        verdict.write_text(verdict.read_text().split(',"cause_test"')[0] + "}")
        self.open(self.report("out"))
        self.assertRegex(self.text("[aria-label='cause test']"), "^not tested")
        self.assertEqual("conclave report out/scenario.yaml", self.text(".command code"))


if __name__ == "__main__":
    unittest.main()
