#include "simulator/scenario/expectations/expected_value.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string_view>
#include <vector>

#include "core/options/number_range.hpp"
#include "core/params.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/results/result_units.hpp"
#include "core/units.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

constexpr const char* kValueForms =
    "expected a value, a range such as `1ms..2ms` or `10..`, a bound such as `\"< 3s\"`, or "
    "`{ value: 1450, tolerance: 2% }`";

/// A value with a tolerance, as in `{ value: 1450, tolerance: 2% }`.
struct Tolerant {
  std::string value;
  Probability tolerance;
};

const ParamTable& tolerant_params() {
  static const auto table =
      Params<Tolerant>()
          .require("value", &Tolerant::value, "expected value")
          .require("tolerance", &Tolerant::tolerance, "largest relative deviation from the value");
  return table;
}

/// What is known of a result before the run.
class ExpectedPath {
 public:
  explicit ExpectedPath(std::string_view path)
      : result_(look_up_result(path)), unit_(result_.shape == Shape::text ? "1" : unit_of_path(path)) {}

  const std::string& unit() const { return unit_; }
  bool counts_work() const {
    return result_.is_below("work") && result_.shape == Shape::number && result_.function.empty();
  }
  /// True if the result can hold any text, as the results of a user's outcome can.
  bool is_free() const {
    return result_.function.empty() && (result_.shape == Shape::text || result_.shape == Shape::unknown);
  }
  /// True if the result is certainly a number. The catalogue does not mark all texts of outcomes.
  bool is_numeric() const {
    return !is_free() && (!result_.function.empty() || result_.outcome.empty() || unit_ != "1");
  }

  /// Reports a path that no run can have, and returns false in that case.
  bool check(Location at, Diagnostics& diagnostics) const {
    if (!result_.problem.empty()) diagnostics.error(at, result_.problem, result_.hint);
    return result_.problem.empty();
  }

 private:
  using Shape = ResultLookup::Shape;

  ResultLookup result_;
  std::string unit_;
};

std::optional<ExpectedRange> exact_number(std::string_view text, const ExpectedPath& path) {
  double number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed == std::errc() && end == text.data() + text.size() && std::isfinite(number)) return {{number, number}};

  const std::optional<Quantity> quantity = parse_quantity(text);
  if (!quantity) return std::nullopt;
  number = quantity->number() / (quantity->kind == Quantity::Kind::duration && path.unit() == "s" ? 1e9 : 1);
  const bool plain = quantity->kind == Quantity::Kind::integer ||
                     (quantity->kind == Quantity::Kind::probability && !text.ends_with('%'));
  return {{number, number, plain ? Quantity::Kind::number : quantity->kind}};
}

/// Why the range cannot say what its author means; empty if it can.
std::string range_problem(const ExpectedRange& range, const ExpectedPath& path) {
  const bool in_time = path.unit() == "ns" || path.unit() == "s";
  if (range.low > range.high) return "is an empty range";
  if (path.counts_work() && range.high < 0) return "is negative, and the result is a count";
  if (path.counts_work() && range.kind == Quantity::Kind::probability && range.low > 1) return "is more than all work";

  if (range.kind == Quantity::Kind::number)
    return path.counts_work() && std::ceil(range.low) > range.high ? "holds no whole number, and the result is a count"
                                                                   : "";
  if (range.kind != Quantity::Kind::duration) return in_time ? "is no duration, and the result is one" : "";

  // A closed range is compared in nanoseconds, which a user's result of any name may have.
  const bool closed = std::isfinite(range.low) && std::isfinite(range.high);
  return in_time || (closed && !path.counts_work())
             ? ""
             : "is a duration, and the result's name does not end in `_ns` or `_s`";
}

std::string text_problem(const std::string& text, const ExpectedPath& path) {
  const bool json = contains({"null", "true", "false"}, text) || text.starts_with('{') || text.starts_with('[');
  if (json || path.is_free()) return {};
  if (path.is_numeric() && text.find("..") != text.npos) return "is no range, whose ends need units of one kind";
  return path.is_numeric() || text.find_first_of("<>=!") == 0 ? "is no number, bound or range" : "";
}

}  // namespace

ExpectedValue read_expected_value(const Value::Entry& entry, Diagnostics& diagnostics) {
  ExpectedValue value{.path = entry.key, .written = entry.value.text};
  const ExpectedPath path(entry.key);
  const auto reject = [&](const std::string& problem) {
    diagnostics.error(entry.value.at, problem, kValueForms);
    return value;
  };
  if (!path.check(entry.at, diagnostics)) return value;

  if (entry.value.is_map()) {
    const std::size_t errors = diagnostics.count();
    Tolerant terms;
    tolerant_params().read(entry.value, &terms, diagnostics);
    if (diagnostics.count() != errors) return value;
    const auto middle = exact_number(terms.value, path);
    if (!middle) return reject("a tolerance needs a numeric value");
    const double width = std::abs(middle->low) * terms.tolerance.value();
    value.range = {middle->low - width, middle->high + width, middle->kind};
    value.written = fmt::format("{} within {}", terms.value, text(terms.tolerance));
  } else if (entry.value.is_scalar()) {
    std::string compact = entry.value.text;
    std::erase(compact, ' ');
    value.range =
        read_number_range<ExpectedRange>(compact, [&](std::string_view number) { return exact_number(number, path); });
  } else {
    return reject("found " + entry.value.describe());
  }

  const std::string problem = value.range ? range_problem(*value.range, path) : text_problem(value.written, path);
  if (entry.key == "verdict" && !contains({"pass", "fail"}, value.written))
    diagnostics.error(entry.value.at, fmt::format("unknown verdict `{}`", value.written),
                      suggestion(value.written, {"pass", "fail"}));
  if (!problem.empty()) return reject(fmt::format("`{}` can never match: it {}", value.written, problem));

  if (value.range && value.range->kind == Quantity::Kind::probability && path.counts_work())
    value.share_of = entry.key.substr(0, entry.key.rfind('.')) + ".offered";
  return value;
}

}  // namespace conclave
