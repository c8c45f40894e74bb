// The main figures (core/main_figures.hpp) that one run has, with their values.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/main_figures.hpp"

namespace conclave {

class Outcome;
struct Advisories;
struct OutcomeResult;
struct RunEnd;

/// The member of the results that lists the main figures of users' outcomes, so that they can be shown without the
/// code.
inline constexpr const char* kDeclaredFigures = "declared_figures";

struct FigureValue : MainFigure {
  double value = 0;
  auto members() { return std::tie(name, label, path, better, share, count, value); }
};

enum class ShownWork : std::uint8_t {
  measured,  ///< the work in `performance`, or every kind if the run has no such object
  every_kind,
};

/// Takes the object of `conclave run --json`. A figure without a value is left out, such as the latency of work of
/// which nothing has completed.
std::vector<FigureValue> main_figure_values(const nlohmann::json& results, ShownWork work = ShownWork::measured);

/// Returns the figures of all_main_figures(), and those that the object lists in kDeclaredFigures.
std::vector<MainFigure> known_main_figures(const nlohmann::json& object);
/// The main figures of an outcome that is not built in; empty for a built-in one.
std::vector<MainFigure> figures_of_users_outcome(std::string_view outcome);
/// An object with `name`, `label`, `path`, `better` and `share`.
nlohmann::ordered_json main_figure_json(const MainFigure& figure);

/// Puts the main figures of a user's outcome first in its summary. A figure that is no number in the outcome's value
/// gives a warning, because tests and sweeps could not compare it.
void summarise_declared_figures(const Outcome& outcome, const RunEnd& end, OutcomeResult& result,
                                Advisories& advisories);

}  // namespace conclave
