// The benchmark: a table whose rows each compare the simulator with something measured in the same run, or with a
// limit.
//
// SimGrid's engine is one per process, so every measurement is a process: the program runs itself with a case's name.
// Within a row the cases take turns, so that a machine that slows down slows them all.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace conclave::bench {

/// What one case has taken. `work` counts what the row counts: messages, timers, decisions.
struct Measurement {
  double seconds = 0;
  double work = 0;
  double peak_mib = 0;   ///< of the whole process; filled in by the driver if it is 0
  double events = 0;     ///< of its last simulation, as events_in() counts them; filled in by the driver
  double completed = 0;  ///< units of work that were finished; 0 unless the row compares them

  double rate() const { return work / seconds; }
};

struct Case {
  std::string name;
  std::function<Measurement()> run;
};

/// Also confines the processes that this one starts.
void stay_on_one_core();
/// The same case on a machine that has one core.
Case on_one_core(Case free);

/// By case, in the order of the row: of all turns, or of one.
using Medians = std::vector<Measurement>;

/// In place of a target's limit: the figure is printed, but compared with nothing.
inline constexpr double kNoAim = std::numeric_limits<double>::quiet_NaN();

struct Target {
  enum class Sense { at_least, at_most };
  std::size_t against;  ///< the case that the figure compares with; 0 if with none
  Sense sense;
  double limit;
  std::string unit;  ///< of the figure and the limit
  std::function<double(const Medians&)> figure;
  std::size_t ours = 0;  ///< the case that the figure is about
  bool guard = false;    ///< the limit is no goal: it lies just beyond the measured figure, to show a regression

  bool met(double value) const { return sense == Sense::at_least ? value >= limit : value <= limit; }
};

/// A regression guard that does not depend on the machine's speed: a count of instructions against the recorded one.
struct InstructionGuard {
  enum class Scope { event_loop, command };
  Scope scope;
  std::function<Measurement()> run;  ///< under Valgrind, which is about 50 times slower
};

struct Row {
  std::string title;
  std::string counts;       ///< what `work` counts, in the plural
  std::vector<Case> cases;  ///< the simulator first, then what it is compared with
  std::vector<Target> targets{};
  std::optional<InstructionGuard> instructions{};
  int repeats = 5;
  double alike = 0;  ///< by what part the cases may differ in `work` and `completed`, where chance has a say
  double enough_seconds = std::numeric_limits<double>::infinity();  ///< no further turn begins after that

  bool has_turn(int turn, double spent_seconds) const {
    return turn == 0 || (turn < repeats && spent_seconds < enough_seconds);
  }
};

/// The simulator's rate over that of case `other` must reach `limit`.
Target times_faster(std::size_t other, double limit);
/// The simulator must not take more than `limit` times as long as case `other`.
Target times_the_time(std::size_t other, double limit);
/// The simulator must not take more than `limit` milliseconds.
Target within_milliseconds(double limit);
/// The peak memory of the simulator's process must not exceed `limit`.
Target within_mebibytes(double limit);
/// A quantity of the first case may be at most `limit` times that of case `other`.
Target grows_at_most(std::size_t other, double limit, std::string unit, double Measurement::*quantity);
/// The same target as a regression guard.
Target as_guard(Target target);
/// The rate of case `ours` over that of case `other` must reach `limit`.
Target case_times_faster(std::size_t ours, std::size_t other, double limit);

/// That case of that row, in a process of its own. With a `program`, the case runs through that `conclave`, and the
/// result is that of its last command: all 0 if it has none.
Measurement measure_apart(const std::string& title, const std::string& name, const std::string& program = {});

/// The CPU time of a fixed loop.
double calibration_seconds();

class Stopwatch {
 public:
  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count(); }

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

// One function for each file of rows.
std::vector<Row> voting_rows();
std::vector<Row> queue_rows();
std::vector<Row> consensus_rows();
std::vector<Row> hierarchy_rows();
std::vector<Row> auction_rows();
std::vector<Row> scale_rows();
std::vector<Row> program_rows();
std::vector<Row> delivery_rows();
std::vector<Row> sweep_rows();
std::vector<Row> thousands_rows();
std::vector<Row> attacked_rows();
std::vector<Row> lasting_rows();
std::vector<Row> realistic_rows();
std::vector<Row> steady_rows();
std::vector<Row> gossip_rows();
std::vector<Row> movement_rows();
std::vector<Row> model_rows();
std::vector<Row> tcp_rows();
std::vector<Row> large_message_rows();
std::vector<Row> peer_rows();
std::vector<Row> command_rows();
std::vector<Row> wait_rows();

}  // namespace conclave::bench
