"""The page of a run starts with the cause, and draws faults when they were in force."""

import re
import unittest
from xml.etree import ElementTree

from report_test import Pages
from support import OK, PROJECT, SMALL

SVG = "{http://www.w3.org/2000/svg}"
PARTITION = """\
seed: 1
platform: { star: { hosts: 5, latency: 5ms } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [mysticeti] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 12, every: 100ms } }
faults:
  - { link: jitter, mean: 100us }
  - { link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 1s, until: 5s }
stop_at: 8s
checks: [{ progress: { within: 2s } }]
"""
REJECTED = """\
seed: 2
platform: { star: { hosts: 7 } }
agents:
  - { group: member, count: 6, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { attempts: 2, tasks: 8, layers: 2, work: 100Mf, review: { work: 20Mf, accept: 40% } } }
    workload: { requests: 1 }
stop_at: 3s
checks: [{ completion: { failed_most: 0 } }]
"""
CRASH = SMALL + 'faults: [{ behaviour: crash, agents: "replica[0]", at: 50ms }, ' \
                '{ behaviour: crash, agents: "replica[1]", at: 70ms }]\n'
GREETER = '''\
import conclave

@conclave.message
class Hello:
    number: int

@conclave.event(phrase="sends greeting {number} as {@sender} {}{")
class Greeted:
    number: int
    sender: int

@conclave.event
class Heard:
    pass

@conclave.protocol("greeter")
class Greeter(conclave.Agent):
    def on_start(self):
        for number in (1, 2, 3):
            self.set_timer(number, number)

    def on_timer(self, number):
        if number:
            self.broadcast(Hello(number))
            self.emit(Greeted(number, self.id))

    def on_message(self, sender, message):
        self.emit(Heard())
        self.set_timer(0, 0.5)
'''
COUNTEREXAMPLE = """\
seed: 1
python: [greeter.py]
platform: { star: { hosts: 2, latency: 50ms } }
agents: [{ group: node, count: 2, stack: [greeter] }]
faults:
  - { link: loss, senders: "node[0]", kinds: [greeter_hello], when: { fields: { number: 2 }, nth_on_link: 1 } }
  - { link: slow, by: 500ms, senders: "node[1]", when: { nth_on_link: 3 } }
  - { behaviour: crash, agents: "node[1]", after: { kinds: [greeter_heard], when: { nth: 2 } } }
stop_at: 5s
checks: [{ progress: { within: 1s } }]
expect:
  verdict: fail
  because: no request is made
  lost_from: 1s
  causes: ["`greeter_hello number=2` is lost. Only without it: node[1] hears it."]
"""
# Keeps the text of the next file that the page saves, instead of downloading it.
SAVED_SVG = """new Promise(done => {
    URL.createObjectURL = blob => (blob.text().then(done), "#");
    HTMLAnchorElement.prototype.click = () => {};
    const figure = [...document.querySelectorAll("figure")].find(one => one.innerText.includes("Throughput"));
    [...figure.querySelectorAll("button")].find(button => button.innerText.includes("SVG")).click();
})"""


class Causes(Pages):
    def timeline(self):
        """The faults with their periods, without their effects."""
        return [line.split(" · ")[0] for line in self.text("[aria-label='fault timeline']").split("\n")]

    def test_the_cause_follows_the_first_picture(self):
        self.open(self.report(self.write("a.yaml", CRASH), "--cause-runs", 0))
        self.assertEqual("Possible causes", self.text(".lead + nav + section h2"))
        self.assertIn("tolerates 1", self.text("[aria-label='possible causes'] li"))
        self.assertRegex(self.text(".setup + p"), r"progress requires: .*within: 1s")
        self.assertEqual(["crash of replica[0]: from 50 ms until the end", "crash of replica[1]: from 70 ms until the end"],
                         self.timeline())

    def test_the_timeline_marks_each_change_of_members(self):
        self.open(self.report(PROJECT / "scenarios/consensus/tendermint_rotating_validators.yaml"))
        changes = self.text("[aria-label='change timeline']").split("\n")
        self.assertEqual(5, len(changes))
        self.assertEqual("change 1 of replica (adds replica[4]; removes replica[0]): from 1 s until 1.06 s", changes[0])

    def test_a_lost_message_ends_at_its_receiver(self):
        self.expect(OK, self.conclave("report", self.write("a.yaml", CRASH), "-o", "why.svg", "--cause-runs", 0))
        drawing = ElementTree.parse(self.folder / "why.svg").getroot()
        lanes = {text.text: float(text.get("y")) - 4 for text in drawing.findall(SVG + "text[@text-anchor='end']")}
        lost = drawing.findall(SVG + "g[@class='lost']")
        self.assertTrue(lost)
        for message in lost:
            receiver = re.search(r" to (\S+) is lost", message.findtext(SVG + "title"))[1]
            self.assertEqual(lanes[receiver], float(message.find(SVG + "line").get("y2")))
            self.assertIsNotNone(message.find(SVG + "path[@class='cross']"))
        self.assertIn("lost", [text.text for text in drawing.iter(SVG + "text")])

    def test_a_partition_is_one_interval_and_the_dag_opens_there(self):
        self.open(self.report(self.write("a.yaml", PARTITION)))
        self.assertRegex(self.text(".setup + p + dl"), "necessary\npartition between")
        self.assertEqual(["jitter: the whole run", "partition between replica[0..1] and replica[2..3]: from 1 s until 5 s"],
                         self.timeline())
        plot = ElementTree.fromstring(self.browser.run(SAVED_SVG))
        (shade,) = plot.findall(f".//{SVG}rect[@fill='#b3261e']")
        self.assertGreater(float(shade.get("width")), 300)
        self.assertIn("a fault is in force", [text.text for text in plot.iter(SVG + "text")])
        blocks = self.browser.run("[...document.querySelectorAll('[data-dag] title')].map(title => title.textContent).join()")
        self.assertRegex(blocks, r" at 9\d\d\.\d+ ms")
        self.assertRegex(blocks, r" at [5-7]\.\d+ s")

    def test_a_counterexample_has_its_phrases_and_the_times_of_its_messages(self):
        self.write("greeter.py", GREETER)
        self.conclave("run", self.write("a.yaml", COUNTEREXAMPLE), "--out", "out", "--trace")
        (self.folder / "greeter.py").unlink()
        self.open(self.report("out"))
        self.assertEqual(["loss of greeter_hello from node[0]: from 2 s until 2.1 s", "slow from node[1]: from 3 s until 3.6 s",
                          "crash of node[1]: from 3.1 s until the end"], self.timeline())
        self.assertIn("node[1] sends greeting 1 as node[1]", self.text("main"))
        self.assertEqual("greeter_hello number=2", self.text("[aria-label='faults and their effects'] code"))
        self.assertEqual("Only without it: node[1] hears it.", self.text("[aria-label='faults and their effects'] li li"))
        self.assertNotIn("`", self.text("main"))

    def test_rejections_are_named_and_tasks_add_up(self):
        self.open(self.report(self.write("a.yaml", REJECTED)))
        steps = self.text(".causes")
        self.assertRegex(steps, r"rejects attempt 1 of a task in its review; the job has \d+ rejections")
        failed = int(re.search(r"told that (\d+) tasks", self.text("h1"))[1])
        self.assertIn(f"{8 - failed} tasks done, {failed} failed", steps)


if __name__ == "__main__":
    unittest.main()
