// Arithmetic on the parameters of a point, with units: `(count - 1) // 3`, `max(4 * latency, 10ms)`; and on the
// results of a run: `metrics.bytes_sent / sim_time_s`.
//
// A power binds more tightly than a leading minus, so `-2^2` is -4. A slash before a digit divides, with or without
// spaces, so `count^2/2` is half the square. A fraction without spaces is also a share, so `1/8 * count` is written as
// a percentage up to 100%. In the formula of a reference, a power of a quantity, such as `latency^2`, needs a constant
// integer exponent from -9 to 9.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/options/quantity.hpp"
#include "core/user_error.hpp"

namespace conclave {

struct ExpressionError : UserError {
  using UserError::UserError;
};

class Expression {
 public:
  /// Returns the value of a parameter, or null if it is not set.
  using Lookup = std::function<const std::string*(const std::string& path)>;

  /// A name in `text` is one of `paths`, or an end of one that no other path shares. Throws ExpressionError.
  Expression(std::string_view text, const std::vector<std::string>& paths);

  /// The operands are paths of results, such as `work.jobs.failed` or `sum(outcome.hierarchy.jobs[].failed)`. Throws
  /// ExpressionError, also if units do not match.
  static Expression of_results(std::string_view text);

  std::vector<std::string> operands() const;
  /// Whether it has a constant without a unit, other than 0 and 1.
  bool has_plain_factor() const;
  /// The unit of an expression of results, such as `ns`, `B/s` or `1`. A time is in `ns` if an operand is, and
  /// otherwise in `s`.
  const std::string& unit() const { return unit_; }
  /// The value of an expression of results. Returns nothing if an operand is missing, or the result is undefined.
  std::optional<double> number(const std::function<std::optional<double>(const std::string& path)>& result) const;

  /// The result as a scenario would spell it; nothing if a parameter is not set. Throws ExpressionError.
  std::optional<std::string> evaluate(const Lookup& lookup) const;

  struct Measure {
    double value = 0;  ///< It is not finite if the result is undefined, as after a division by zero.
    std::string unit;  ///< It consists of `s`, `B` and `f`, as in `B/s`, or it is `1`.
  };
  /// Like evaluate(), but the result is not rounded, can be negative, and can have any combination of units.
  std::optional<Measure> measure(const Lookup& lookup) const;

 private:
  class Parser;
  Expression() = default;

  /// Runs the steps on operands of any type. `read` gives that of a constant or parameter, or nothing.
  template <class Entry, class Read>
  std::optional<Entry> run(const Read& read) const;

  /// One step of a stack machine.
  struct Step {
    enum class Kind { constant, parameter, unary, binary };
    Kind kind;
    std::string text;  ///< the constant, the path, or the name of the operator or function
  };
  std::vector<Step> steps_;
  std::string unit_;
  double ticks_per_second_ = 1;  ///< in the unit in which times are computed
  double result_factor_ = 1;
};

}  // namespace conclave
