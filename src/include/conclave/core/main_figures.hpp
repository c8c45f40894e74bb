// The main figures: the entries of the metric catalogue by which runs are compared. The summary of a run, `run
// --seeds`, `test`, sweeps and the report all show these. Those of work and traffic apply to every run, and an outcome
// adds its own:
//
//   const bool declared = declare_main_figures("bank", {{"overdrafts", BetterIf::lower}});
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

enum class BetterIf : std::uint8_t { lower, higher };

/// A number in the value of an outcome.
struct OutcomeFigure {
  std::string key;  ///< Dots separate nested keys. Its ending gives the unit, as in `wait_ns`.
  BetterIf better = BetterIf::lower;
  /// The name that people see. By default, it is the key in words.
  std::string label{};
  bool share = false;  ///< The figure lies in [0, 1], and is shown as a percentage. The ending `_share` implies it.
};

/// Replaces an earlier declaration. Call it before main(), or while no scenario is being run. Returns true.
bool declare_main_figures(std::string_view outcome, std::vector<OutcomeFigure> figures);

struct MainFigure {
  std::string name;   ///< A unique name, which sweeps and expected.txt store: `latency`, `auction.welfare`.
  std::string label;  ///< The name that people see, such as "mean latency".
  std::string path;   ///< The figure's path in the object of `conclave run --json`.
  BetterIf better = BetterIf::lower;
  bool share = false;
  bool count = false;  ///< The figure counts events, so it is 0 in a run that lacks it. Others then have no value.

  /// The change from `before` to `after`, with the sign that makes it positive if the figure got worse.
  double worsening(double before, double after) const {
    return better == BetterIf::lower ? after - before : before - after;
  }
  bool is_of_outcome() const { return path.starts_with("outcome."); }
  /// A value rounded for people, with its unit.
  std::string text(double value) const;
  bool operator==(const MainFigure&) const = default;
};

/// The figures of the measured work after the warm-up, which are under `performance`. The first is the mean latency.
std::vector<MainFigure> measured_work_figures();
/// The figures of one kind of work in the whole run. Their names and labels contain the kind.
std::vector<MainFigure> figures_of_work(std::string_view kind);
/// The messages and the bytes that were sent.
std::vector<MainFigure> traffic_figures();
/// Returns the figures that the outcome has declared, which may be none.
std::vector<MainFigure> figures_of_outcome(std::string_view outcome);
/// Returns the figures of the measured work, of every outcome that has been declared so far, and of the traffic.
std::vector<MainFigure> all_main_figures();

}  // namespace conclave
