// The disk and its faults, seen through a protocol that stores the number of each request and sends it to a peer.

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "core/disk.hpp"
#include "core/faults/fault_events.hpp"
#include "core/host/disk_section.hpp"
#include "core/hosting/disk_events.hpp"
#include "faults/behaviours/disk/disk_fault.hpp"
#include "observe/fault_timeline.hpp"
#include "unit/lab/rehearsal.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;
using Numbers = std::vector<std::uint64_t>;

struct JournalEntry : RecordOf<JournalEntry> {
  static constexpr std::string_view kName = "journal_entry";
  std::uint64_t number = 0;
  Meaning meaning() const { return {.role = MessageRole::proposal, .slot = number}; }
  static void fields(auto& self, auto& field) { field("number", self.number); }
};
struct JournalStored : RecordOf<JournalStored> {
  static constexpr std::string_view kName = "journal_stored";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};
struct JournalOpened : RecordOf<JournalOpened> {
  static constexpr std::string_view kName = "journal_opened";
  Numbers numbers;
  std::uint64_t restarts = 0;
  static void fields(auto& self, auto& field) {
    field("numbers", self.numbers);
    field("restarts", self.restarts);
  }
};

class Journal final : public Protocol {
 public:
  struct Options {
    std::string mode = "barrier";
    std::uint64_t compact = 0;
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("mode", &Options::mode, "barrier, first, unheld, async or lazy")
                                    .add("compact", &Options::compact, "the request that replaces all earlier ones");
      return table;
    }
  };
  Journal(const Options& options, const Deployment&) : options_(options) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { open(view, out); }, [&](const Request& asked) { store(view, asked.number, out); },
        [&](const WorkFinished& work) { out.emit(JournalStored{.number = work.key.id}); },
        [&](const TimerFired&) { out.send(view.peers[1], share(JournalEntry{.number = kFromTimer})); });
  }

  static constexpr std::uint64_t kFromTimer = 999;

 private:
  static void open(const View& view, Outbox& out) {
    const Disk disk(view, out);
    JournalOpened opened{.numbers = {}, .restarts = disk.restarts()};
    for (const RecordPtr& record : disk.recovered()) opened.numbers.push_back(record->as<JournalEntry>()->number);
    CHECK(disk.records() == opened.numbers.size());
    out.emit(std::move(opened));
  }

  void store(const View& view, std::uint64_t number, Outbox& out) const {
    Disk disk(view, out);
    const RecordPtr entry = share(JournalEntry{.number = number});
    const bool stores = options_.mode != "first" || number == 1;
    if (stores) number == options_.compact ? disk.compact({entry}) : disk.write(entry);
    if (options_.mode == "async") {
      if (!disk.sync({.id = number})) out.emit(JournalStored{.number = number});
    } else if (options_.mode == "lazy") {
      out.set_timer({}, 30ms);
    } else if (stores) {
      disk.barrier();
      disk.emit_held(share(JournalStored{.number = number}));
    }
    options_.mode == "unheld" ? disk.send_unheld(Recipients::one(view.peers[1]), entry)
                              : out.send(view.peers[1], entry);
  }

  const Options options_;
};

const bool registered = ProtocolCatalog::add<Journal>({.name = "journal",
                                                       .family = "any",
                                                       .summary = "stores each request and sends it to a peer",
                                                       .about = "A protocol for the tests of the disk.",
                                                       .example = "stack: [journal]",
                                                       .persists = true});

/// A user's behaviour that sends the commands of the installed header itself.
class CommandedStop final : public Behaviour {
 public:
  struct Options : WindowOptions {
    std::optional<std::uint64_t> keeps;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add("keeps", &Options::keeps, "makes it a power failure");
      return table;
    }
  };
  CommandedStop(const Options& options, const Deployment& deployment)
      : Behaviour("test_commanded_stop", deployment, options.window()), keeps_(options.keeps) {}

 private:
  enum Alarm : std::uint32_t { kBegin, kEnd };

  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) {
      if (view.now < window().from) out.set_timer(timer(kBegin), window().from - view.now);
      if (view.now < window().until) out.set_timer(timer(kEnd), window().until - view.now);
    }
    forward(view, input, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    using Action = DiskCommand::Action;
    const bool ends = key.name == kEnd;
    inject(out, effect_text(ends ? FaultEffect::restarted_from_disk : FaultEffect::crashed));
    const Action begin = keeps_ ? Action::power_off : Action::kill;
    const RecordPtr command = share(DiskCommand{.action = ends ? Action::restart : begin, .keeps = keeps_});
    forward(view, Message{kNobody, command}, out);
  }

  const std::optional<std::uint64_t> keeps_;
};

/// A user's disk fault that declares no traits, so it is an ordinary layer.
class UndeclaredKill final : public DiskFault {
 public:
  struct Options : DiskFaultOptions {
    static const ParamTable& params() {
      static const auto table = disk_fault_params<Options>();
      return table;
    }
  };
  UndeclaredKill(const Options& options, const Deployment& deployment)
      : DiskFault("test_undeclared_kill", deployment, options,
                  {.action = DiskCommand::Action::kill, .keeps = std::nullopt}) {}
};

const bool stops_registered =
    BehaviourCatalog::add<CommandedStop>(
        {.name = "test_commanded_stop",
         .family = "any",
         .summary = "a behaviour of the tests",
         .benign = true,
         .traits = {.fault = {.kind = BenignFault::restart, .controls_disk = true}}}) &&
    BehaviourCatalog::add<UndeclaredKill>(
        {.name = "test_undeclared_kill", .family = "any", .summary = "a behaviour of the tests", .benign = true});

/// Times in milliseconds, each with a number.
using Timeline = std::vector<std::pair<std::int64_t, std::uint64_t>>;

std::int64_t in_ms(Time time) {
  return (time - kStartOfRun) / 1ms;
}

/// Agent 0 gets a request at each of the times, in milliseconds.
struct JournalRun {
  JournalRun(const std::string& stack, const std::string& faults, const std::vector<int>& requests,
             std::uint64_t seed = 1)
      : lab(seed) {
    lab.add("node", 2, stack);
    if (!faults.empty()) lab.misbehave(agent(0), faults);
    lab.on_delivery([this](const lab::Letter& letter) {
      if (const auto* entry = letter.body.innermost().as<JournalEntry>())
        sent.emplace_back(in_ms(letter.sent), entry->number);
    });
    lab.start();
    for (const int at : requests) {
      lab.run_until(Time(at * 1ms));
      lab.request(agent(0));
    }
  }
  JournalRun& until(Duration end = 1s) {
    lab.run_until(Time(end));
    return *this;
  }
  Timeline stored() const {
    Timeline all;
    for (const Event& event : lab.emitted<JournalStored>())
      all.emplace_back(in_ms(event.time), event.record->as<JournalStored>()->number);
    return all;
  }
  std::vector<Numbers> recoveries() const {
    std::vector<Numbers> all;
    for (const Event& event : lab.emitted<JournalOpened>())
      if (const auto* opened = event.record->as<JournalOpened>(); opened->restarts > 0) all.push_back(opened->numbers);
    return all;
  }

  lab::Rehearsal lab;
  Timeline sent;
};

std::string journal(const std::string& options) {
  return "disk{sync=10ms}, journal{" + options + "}";
}

}  // namespace

TEST_CASE("a barrier holds messages and chosen events until the sync, and waiting writes share the next one") {
  JournalRun run(journal("mode=barrier"), "", {0, 2, 4, 50});
  const Timeline expected{{10, 1}, {20, 2}, {20, 3}, {60, 4}};
  CHECK(run.until().sent == expected);
  CHECK(run.stored() == expected);
  const auto syncs = run.lab.emitted<DiskSynced>();
  REQUIRE(syncs.size() == 3);
  const auto& second = *syncs[1].record->as<DiskSynced>();
  CHECK(second.writes == 2);
  CHECK(second.released == 2);
  CHECK(second.took == 10ms);
  CHECK(second.waited == 18ms);
}

TEST_CASE("a barrier holds the messages of later steps too, but not an unheld one") {
  CHECK(JournalRun(journal("mode=first"), "", {0, 2, 15}).until().sent == Timeline{{10, 1}, {10, 2}, {15, 3}});
  CHECK(JournalRun(journal("mode=unheld"), "", {0, 2}).until().sent == Timeline{{0, 1}, {2, 2}});
}

TEST_CASE("an asynchronous sync holds nothing and reports its end in order") {
  JournalRun run(journal("mode=async"), "", {0, 2, 4});
  CHECK(run.until().sent == Timeline{{0, 1}, {2, 2}, {4, 3}});
  CHECK(run.stored() == Timeline{{10, 1}, {20, 2}, {20, 3}});
}

TEST_CASE("without a disk nothing waits") {
  for (const std::string mode : {"barrier", "async", "unheld"}) {
    JournalRun run("journal{mode=" + mode + "}", "", {0, 2});
    CHECK(run.until().sent == Timeline{{0, 1}, {2, 2}});
    CHECK(run.stored() == run.sent);
  }
}

TEST_CASE("a process kill keeps the writes, but held messages and timers die") {
  JournalRun held(journal("mode=barrier"), "process_kill{at=15ms, lasts=5ms}", {0, 12, 17, 30});
  CHECK(held.until().recoveries() == std::vector<Numbers>{{1, 2}});
  CHECK(held.sent == Timeline{{10, 1}, {40, 4}});
  CHECK(JournalRun(journal("mode=lazy"), "", {0}).until().sent == Timeline{{0, 1}, {30, Journal::kFromTimer}});
  CHECK(JournalRun(journal("mode=lazy"), "process_kill{at=5ms, lasts=5ms}", {0}).until().sent == Timeline{{0, 1}});
  CHECK(JournalRun(journal("mode=async"), "process_kill{at=5ms, lasts=1ms}", {0}).until().stored().empty());
}

TEST_CASE("writes that survive a process kill are still not durable") {
  JournalRun run(journal("mode=barrier"),
                 "process_kill{at=15ms, lasts=5ms}, power_failure{at=500ms, lasts=1ms, keeps=0}", {0, 12});
  CHECK(run.until().recoveries() == std::vector<Numbers>{{1, 2}, {1}});
}

TEST_CASE("a power failure keeps the synced writes and a prefix of the others") {
  const auto survivors = [](const std::string& keeps, std::uint64_t seed = 1) {
    const std::string fault = "power_failure{at=15ms, lasts=1ms, keeps=" + keeps + "}";
    return JournalRun(journal("mode=async"), fault, {0, 11, 12, 13}, seed).until().recoveries().at(0);
  };
  CHECK(survivors("0") == Numbers{1});
  CHECK(survivors("2") == Numbers{1, 2, 3});
  CHECK(survivors("9") == Numbers{1, 2, 3, 4});
  CHECK(survivors("all") == Numbers{1, 2, 3, 4});
  std::set<Numbers> seen;
  for (std::uint64_t seed = 1; seed <= 40; seed++) seen.insert(survivors("random", seed));
  CHECK(seen == std::set<Numbers>{{1}, {1, 2}, {1, 2, 3}, {1, 2, 3, 4}});
}

TEST_CASE("writes that survive a power failure are durable") {
  JournalRun run(journal("mode=lazy"),
                 "power_failure{at=5ms, lasts=1ms, keeps=1}, power_failure{at=9ms, lasts=1ms, keeps=0}", {0, 1, 7});
  CHECK(run.until().recoveries() == std::vector<Numbers>{{1}, {1}});
}

TEST_CASE("a compaction is one atomic write") {
  const auto survivors = [](const std::string& fault) {
    return JournalRun(journal("mode=async, compact=3"), fault, {0, 1, 30, 31}).until().recoveries().at(0);
  };
  CHECK(survivors("power_failure{at=35ms, lasts=1ms, keeps=0}") == Numbers{1, 2});
  CHECK(survivors("power_failure{at=35ms, lasts=1ms, keeps=1}") == Numbers{3});
  CHECK(survivors("process_kill{at=35ms, lasts=1ms}") == Numbers{3, 4});
  CHECK(survivors("power_failure{at=90ms, lasts=1ms, keeps=0}") == Numbers{3, 4});
}

TEST_CASE("a stall blocks syncs until the last overlapping one ends, while the agent runs") {
  JournalRun run(journal("mode=async"), "disk_stall{at=5ms, until=60ms}, disk_stall{at=50ms, until=100ms}", {0, 20});
  CHECK(run.until().sent == Timeline{{0, 1}, {20, 2}});
  CHECK(run.stored() == Timeline{{100, 1}, {110, 2}});
  CHECK(run.lab.emitted<DiskSynced>().front().record->as<DiskSynced>()->took == 100ms);
  CHECK(JournalRun(journal("mode=barrier"), "disk_stall{at=5ms}", {0}).until().sent.empty());
}

TEST_CASE("overlapping faults cause one restart, after the last of them") {
  JournalRun run(journal("mode=lazy"), "process_kill{at=5ms, until=50ms}, power_failure{at=20ms, until=30ms, keeps=1}",
                 {0, 1, 40});
  CHECK(run.until().recoveries() == std::vector<Numbers>{{1}});
  FaultTimeline timeline(run.lab.roster());
  for (const Event& event : run.lab.events()) timeline.observe(event);
  CHECK(run.lab.roster().truthful(agent(0)));
  CHECK(timeline.down(agent(0), Time(40ms)));
  CHECK(timeline.up_since(agent(0), Time(1s)) == Time(50ms));
  CHECK(!timeline.lost_state(agent(0), {}));
}

TEST_CASE("a user's behaviour that sends disk commands stops the process as the built-in faults do") {
  REQUIRE(stops_registered);
  const std::vector<std::pair<std::string, std::string>> same{
      {"test_commanded_stop{from=15ms, until=20ms}", "process_kill{at=15ms, until=20ms}"},
      {"test_commanded_stop{from=15ms, until=20ms, keeps=1}", "power_failure{at=15ms, until=20ms, keeps=1}"},
      {"test_undeclared_kill{at=15ms, until=20ms}", "process_kill{at=15ms, until=20ms}"},
      {"test_undeclared_kill{when={slot=2}, lasts=7ms}", "process_kill{when={slot=2}, lasts=7ms}"}};
  for (const auto& faults : same) {
    for (const std::string mode : {"barrier", "async", "lazy"}) {
      CAPTURE(faults.first);
      CAPTURE(mode);
      JournalRun own(journal("mode=" + mode), faults.first, {0, 12, 13, 17, 60});
      JournalRun built_in(journal("mode=" + mode), faults.second, {0, 12, 13, 17, 60});
      CHECK(own.until().sent == built_in.until().sent);
      CHECK(own.stored() == built_in.stored());
      CHECK(own.recoveries() == built_in.recoveries());
      CHECK(own.recoveries().size() == 1);
    }
  }
}

TEST_CASE("a commanded stop holds the process down beyond a stop of the engine") {
  const auto recoveries = [](const std::string& other) {
    JournalRun run(journal("mode=lazy"), "test_commanded_stop{from=5ms, until=50ms}, " + other, {0, 1, 40});
    CHECK(run.until().sent == Timeline{{0, 1}, {1, 2}});
    return run.recoveries();
  };
  CHECK(recoveries("crash_recover{at=20ms, until=30ms}") == std::vector<Numbers>{{1, 2}});
  CHECK(recoveries("power_failure{at=20ms, until=30ms, keeps=1}") == std::vector<Numbers>{{1}});
  CHECK(recoveries("crash_recover{at=20ms, until=30ms, state=lost}") == std::vector<Numbers>{Numbers{}});
}

TEST_CASE("a fault can begin at a message, which is not sent, or after the step of a write") {
  JournalRun at_message(journal("mode=async"), "power_failure{when={slot=2}, lasts=5ms, keeps=0}", {0, 20, 40});
  CHECK(at_message.until().sent == Timeline{{0, 1}, {40, 3}});
  CHECK(at_message.recoveries() == std::vector<Numbers>{{1}});
  JournalRun at_write(journal("mode=async"), "power_failure{after_write=2, lasts=5ms, keeps=0}", {0, 20, 40});
  CHECK(at_write.until().sent == Timeline{{0, 1}, {20, 2}, {40, 3}});
  CHECK(at_write.recoveries() == std::vector<Numbers>{{1}});
}

TEST_CASE("crash_recover keeps or loses memory and disk together, and a host restart is a power failure") {
  JournalRun kept(journal("mode=barrier"), "crash_recover{at=5ms, until=30ms}", {0});
  CHECK(kept.until().sent == Timeline{{40, 1}});
  CHECK(kept.recoveries().empty());
  JournalRun lost(journal("mode=barrier"),
                  "crash_recover{at=50ms, until=60ms, state=lost}, process_kill{at=90ms, lasts=1ms}", {0, 70});
  CHECK(lost.until().recoveries() == std::vector<Numbers>{{2}});
  JournalRun host(journal("mode=barrier"), "", {0});
  host.until(50ms).lab.restart(agent(0));
  CHECK(host.until().recoveries() == std::vector<Numbers>{{1}});
}

TEST_CASE("a delivery layer retransmits nothing ahead of a barrier") {
  JournalRun run("disk{sync=10ms}, at_least_once, journal", "disk_stall{at=1ms, until=3s}", {0});
  REQUIRE(!run.until(4s).sent.empty());
  CHECK(run.sent.front() == Timeline::value_type{3000, 1});
}

TEST_CASE("each twin has a disk of its own") {
  JournalRun run(journal("mode=async"), "twins, process_kill{at=50ms, lasts=1ms}", {0});
  CHECK(run.until().stored() == Timeline{{10, 1}, {10, 1}});
  CHECK(run.recoveries() == std::vector<Numbers>{{1}, {1}});
}

TEST_CASE("a sync takes its minimum, its jitter and the time for its bytes") {
  DiskSection disk{.sync = 2ms, .jitter = {}, .bandwidth = Bandwidth{8'000'000}};
  CHECK(disk.sync_time(3000, Stream(1, "test")) == 5ms);
  CHECK(disk.slow_sync_time(0) == 2ms);
  // The 99th percentile of this Pareto distribution is 0.5 ms × 100^(1/2) = 5 ms. 2,000 samples give it within 11%.
  disk.jitter = {.distribution = JitterShape::pareto, .mean = 1ms, .deviation = {}, .alpha = Factor::of(2), .cap = 1s};
  CHECK(seconds(disk.slow_sync_time(0) - 2ms) == doctest::Approx(0.005).scale(0).epsilon(0.25));
}

}  // namespace conclave
