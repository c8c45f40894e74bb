"""conclave report: the page holds what it should, and works in a browser without asking anybody for anything."""

import shutil
import subprocess
import unittest

from browser import Browser
from support import OK, PROJECT, SMALL, USAGE, CliTest

TWO_FACED = PROJECT / "scenarios/byzantine/two_faced_f_plus_1.yaml"
HOSTILE = "<script>document.title='broken'</script> \"quotes\" & =1+1 שלום 🦀"


class Pages(CliTest):
    """Tests that look at pages share one browser."""

    @classmethod
    def setUpClass(cls):
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.__exit__)

    def report(self, *arguments):
        self.expect(OK, self.conclave("report", *arguments, "-o", "report.html"))
        return self.folder / "report.html"

    def open(self, page):
        """Opens a page, which must not complain, nor ask for anything but itself."""
        self.browser.complaints.clear()
        self.browser.requests.clear()
        self.browser.open(page)
        self.assertEqual([], self.browser.complaints)
        self.assertEqual([page.as_uri()], [url for url in self.browser.requests if not url.startswith("data:")])

    def text(self, selector):
        return self.browser.run(f"document.querySelector({selector!r})?.innerText")


class Run(Pages):
    def test_that_fails_is_explained_on_the_first_screen(self):
        self.open(self.report(TWO_FACED))
        self.assertEqual("FAIL replica[3] and replica[5] decided different values for slot 1: "
                         "a (view 0) and b (view 0).", self.text("h1").replace("\n", ""))
        causes = self.text(".causes")
        self.assertIn("replica[0..2] have voted for both", causes)
        self.assertIn("two faced", causes)
        self.assertLess(self.browser.run("document.querySelector('.causes').getBoundingClientRect().bottom"), 800)
        self.assertIn("conclave run", self.text(".command code"))
        self.assertIn("conclave shrink", self.text("main"))

    def test_of_a_folder_names_a_command_that_repeats_it(self):
        first = self.run_json(self.write("a.yaml"), "--set", "agents.client.workload.requests=2", "--out", "out")
        self.open(self.report("out"))
        self.assertIn("All 4 checks hold", self.text("h1"))
        command = self.text(".command code").split()
        self.assertEqual("conclave", command[0])
        self.assertEqual(first["fingerprint"], self.run_json(*command[2:], "--out", "again")["fingerprint"])

    def test_without_a_trace_says_so(self):
        self.run_json(self.write("a.yaml"), "--out", "out", "--no-trace")
        self.open(self.report("out"))
        self.assertIn("All 4 checks hold", self.text("h1"))
        self.assertIn("without a trace", self.text("main"))
        self.assertIn("Rounds of consensus", self.text("main"))

    def test_shows_a_message_that_is_clicked_and_the_next_one_by_key(self):
        self.open(self.report(self.write("a.yaml")))
        box = self.browser.run("""(() => {
            const canvas = document.querySelector("canvas");
            canvas.scrollIntoView({ block: "center" });
            canvas.focus();
            const box = canvas.getBoundingClientRect();
            return [box.left, box.top];
        })()""")
        for key in "++n":
            self.browser.press(key)
        first = self.text(".details h3")
        self.assertRegex(first, r"(takes up|does not reach)")
        self.browser.press("n")
        self.assertNotEqual(first, self.text(".details h3"))
        self.assertRegex(self.browser.run("location.hash"), r"^#event=\d+\.\d+$")
        self.browser.run("document.querySelector('.details ul button').click()")
        self.assertIn("sends", self.text(".details h3"))
        # At the left end of the whole run the messages of the first request go up and down.
        self.browser.press("Home")
        self.browser.run("new Promise(done => setTimeout(done, 100))")
        self.browser.run("document.querySelector('.details h3').textContent = ''")
        for x in range(90, 120, 6):
            self.browser.click(box[0] + x, box[1] + 70)
        self.assertTrue(self.text(".details h3"))

    def test_keeps_text_of_users_text(self):
        scenario = SMALL.replace("four replicas agree", "'" + HOSTILE.replace("'", "''") + "'")
        self.open(self.report(self.write("a.yaml", scenario)))
        self.assertEqual(HOSTILE, self.text(".title"))
        self.assertEqual(HOSTILE, self.browser.run("document.title"))

    def test_fits_a_phone(self):
        page = self.report(TWO_FACED)
        with Browser(width=390, height=800, dark=True) as phone:
            phone.open(page)
            self.assertEqual([], phone.complaints)
            widths = "(page => page.scrollWidth - page.clientWidth)(document.documentElement)"
            self.assertLessEqual(phone.run(widths), 0)


class Sweep(Pages):
    def test_shows_points_failures_and_commands(self):
        self.write("a.yaml")
        self.write("sweep.yaml", "scenario: a.yaml\nset: { title: every point }\nrepetitions: 2\nparameters:\n"
                                 "  - grid: { agents.replica.count: [4, 7], stop_at: [10s, 3ms] }\n"
                                 "metrics: { sent: metrics.messages_sent }\n")
        self.conclave("sweep", "run", "sweep.yaml")
        self.open(self.report("results/sweep.sqlite"))
        self.assertEqual("8 runs at 4 points: 4 failed.", self.text("h1"))
        self.assertIn("a check failed", self.text("main"))
        self.browser.run("document.querySelector('td button').click()")
        self.assertIn("--set 'title=every point' --set agents.replica.count=4", self.text(".command code"))


class Refused(CliTest):
    def test_what_is_no_run_and_no_scenario(self):
        (self.folder / "empty").mkdir()
        self.write("not.sqlite", "text")
        for given, problem in (("nowhere.yaml", "nowhere.yaml"), ("empty", "not the folder of a run"),
                               ("not.sqlite", "not.sqlite")):
            with self.subTest(given):
                result = self.expect(USAGE, self.conclave("report", given))
                self.assertIn(problem, result.stderr)
                self.assertFalse((self.folder / "report.html").exists())

    def test_a_damaged_trace_is_named(self):
        self.expect(OK, self.conclave("run", self.write("a.yaml"), "--out", "out"))
        trace = self.folder / "out/trace.jsonl"
        trace.write_text("\n".join(trace.read_text().split("\n")[:20]) + '\n{"t":')
        self.assertIn("line 21", self.expect(USAGE, self.conclave("report", "out")).stderr)


class Source(unittest.TestCase):
    """The page in the program is the one that its source gives. It takes Node, and `npm ci` in src/report/web."""

    def test_is_what_was_built(self):
        source = PROJECT / "src/report/web"
        if shutil.which("node") and (source / "node_modules").is_dir():
            result = subprocess.run(["node", "build.mjs", "--check"], cwd=source, capture_output=True, text=True)
            self.assertEqual(OK, result.returncode, result.stderr)


if __name__ == "__main__":
    unittest.main()
