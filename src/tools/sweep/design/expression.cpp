#include "tools/sweep/design/expression.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "core/diagnostics.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/results/result_units.hpp"
#include "core/text/decimal.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "tools/sweep/design/paths.hpp"

namespace conclave {

namespace {

constexpr int kExpressionDepthMax = 32;
constexpr std::array<std::string_view, 8> kUnaryFunctions{"floor", "ceil", "round", "sqrt",
                                                          "exp",   "ln",   "log2",  "log10"};
constexpr std::array<std::string_view, 2> kBinaryFunctions{"min", "max"};

/// A value in the base unit of its kind. Integers and fractions are both of the kind `number`.
struct Operand {
  Quantity::Kind kind = Quantity::Kind::number;
  double value = 0;

  bool has_unit() const { return kind != Quantity::Kind::number && kind != Quantity::Kind::probability; }
};

/// The exact value of a fraction such as `1/3`, which a quantity would round. Nothing for any other text.
std::optional<double> fraction_value(const std::string& text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos || !parse_quantity(text)) return std::nullopt;

  const auto above = parse_quantity(text.substr(0, slash)), below = parse_quantity(text.substr(slash + 1));
  return above && below ? std::optional(above->number() / below->number()) : std::nullopt;
}

Operand read_operand(const std::string& text) {
  if (const std::optional<double> fraction = fraction_value(text)) return {Quantity::Kind::probability, *fraction};

  const std::optional<Quantity> quantity = parse_quantity(text);
  if (quantity)
    return {quantity->kind == Quantity::Kind::integer ? Quantity::Kind::number : quantity->kind, quantity->number()};

  // A size per time, such as `1MB/s`, is a bandwidth.
  if (const std::size_t slash = text.find('/'); slash != std::string::npos) {
    const auto size = parse_quantity(text.substr(0, slash)), rate = parse_quantity("1" + text.substr(slash));
    if (size && rate && size->kind == Quantity::Kind::size)
      return {Quantity::Kind::bandwidth, 8 * size->number() * rate->number()};
  }
  throw ExpressionError(fmt::format("`{}` is neither a number nor a quantity", text));
}

std::string result_text(Operand result) {
  constexpr double kExactIntegersMax = 9007199254740992.0;
  if (result.value < 0) throw ExpressionError("the result is negative");
  if (result.kind == Quantity::Kind::probability && result.value > 1)
    throw ExpressionError("the result is more than 100%");

  if (result.kind == Quantity::Kind::number && result.value == std::floor(result.value))
    result.kind = Quantity::Kind::integer;
  const double steps = std::round(result.value / Quantity{result.kind, 1}.number());
  if (!(steps <= kExactIntegersMax)) throw ExpressionError("the result is too large or undefined");
  return text(Quantity{result.kind, static_cast<std::uint64_t>(steps)});
}

/// Removes the rounding error that would make `ceil(10 * 30%)` 4.
double snapped(double value) {
  constexpr double kTolerance = 1e-9;
  return std::abs(value - std::round(value)) < kTolerance ? std::round(value) : value;
}

/// The exponent of a step such as `^2` or `^-1`; nothing for any other step.
std::optional<int> whole_exponent_of(const std::string& step) {
  constexpr int kExponentMax = 9;
  int exponent = 0;
  const char* end = step.data() + step.size();
  if (!step.starts_with('^')) return std::nullopt;

  const auto [rest, error] = std::from_chars(step.data() + 1, end, exponent);
  const bool is_small = exponent >= -kExponentMax && exponent <= kExponentMax;
  return error == std::errc() && rest == end && is_small ? std::optional(exponent) : std::nullopt;
}

Operand power_of(Operand base, Operand exponent) {
  if (base.has_unit() || exponent.has_unit()) throw ExpressionError("`^` needs numbers without a unit");
  const double value = std::pow(base.value, exponent.value);
  if (!std::isfinite(value))
    throw ExpressionError(fmt::format("{} to the power of {} is undefined", base.value, exponent.value));
  return {exponent.value < 0 ? Quantity::Kind::number : base.kind, value};
}

Operand apply_unary(const std::string& name, Operand a) {
  if (name == "-") return {a.kind, 0 - a.value};  // This avoids a negative zero.
  if (const std::optional<int> exponent = whole_exponent_of(name))
    return power_of(a, {.value = static_cast<double>(*exponent)});

  if (a.has_unit()) throw ExpressionError(fmt::format("`{}` needs a number without a unit", name));
  const double value = name == "floor"   ? std::floor(snapped(a.value))
                       : name == "ceil"  ? std::ceil(snapped(a.value))
                       : name == "round" ? std::round(a.value)
                       : name == "sqrt"  ? std::sqrt(a.value)
                       : name == "exp"   ? std::exp(a.value)
                       : name == "ln"    ? std::log(a.value)
                       : name == "log10" ? std::log10(a.value)
                                         : std::log2(a.value);
  if (!std::isfinite(value)) throw ExpressionError(fmt::format("`{}` of {} is undefined", name, a.value));
  return {Quantity::Kind::number, value};
}

Operand multiply(Operand a, Operand b) {
  if (a.has_unit() && b.has_unit()) throw ExpressionError("`*` needs at least one number without a unit");
  return {a.has_unit() || b.kind == Quantity::Kind::number ? a.kind : b.kind, a.value * b.value};
}

Operand divide(const std::string& name, Operand a, Operand b) {
  if (b.has_unit() && a.kind != b.kind) throw ExpressionError(fmt::format("the units of `{}` do not match", name));
  if (b.value == 0) throw ExpressionError("division by zero");
  const double quotient = a.value / b.value;
  return {a.kind == b.kind ? Quantity::Kind::number : a.kind, name == "//" ? std::floor(snapped(quotient)) : quotient};
}

Operand apply_binary(const std::string& name, Operand a, Operand b) {
  if (name == "^") return power_of(a, b);
  if (name == "*") return multiply(a, b);
  if (name == "/" || name == "//") return divide(name, a, b);

  if ((a.has_unit() || b.has_unit()) && a.kind != b.kind)
    throw ExpressionError(fmt::format("the units of `{}` do not match", name));
  const double value = name == "+"     ? a.value + b.value
                       : name == "-"   ? a.value - b.value
                       : name == "min" ? std::min(a.value, b.value)
                                       : std::max(a.value, b.value);
  return {a.kind == Quantity::Kind::number ? b.kind : a.kind, value};
}

/// The exponents of a result's unit. Unlike a parameter, a metric can have any combination.
struct Dimension {
  int time = 0;
  int bytes = 0;
  int flops = 0;
  bool operator==(const Dimension&) const = default;

  static Dimension of(std::string_view unit) {
    return {unit == "ns" || unit == "s" ? 1 : unit == "1/s" ? -1 : 0, unit == "B" ? 1 : 0};
  }

  std::string text() const {
    std::string above, below;
    for (const auto& [name, power] : {std::pair("B", bytes), std::pair("f", flops), std::pair("s", time)}) {
      const std::string factor = std::abs(power) > 1 ? fmt::format("{}^{}", name, std::abs(power)) : name;
      if (power > 0) above += (above.empty() ? "" : " ") + factor;
      if (power < 0) below += "/" + factor;
    }
    return (above.empty() ? "1" : above) + below;
  }
};

Dimension apply_unary(const std::string& name, Dimension a) {
  constexpr int kUnitExponentMax = 1000;
  if (name == "-") return a;
  if (const std::optional<int> exponent = whole_exponent_of(name)) {
    if (std::max({std::abs(a.time), std::abs(a.bytes), std::abs(a.flops)}) > kUnitExponentMax)
      throw ExpressionError("the power of a unit is too large");
    return {a.time * *exponent, a.bytes * *exponent, a.flops * *exponent};
  }

  if (name == "sqrt" && a.time % 2 == 0 && a.bytes % 2 == 0 && a.flops % 2 == 0)
    return {a.time / 2, a.bytes / 2, a.flops / 2};
  if (a != Dimension{}) throw ExpressionError(fmt::format("`{}` needs a number without a unit", name));
  return a;
}

Dimension apply_binary(const std::string& name, Dimension a, Dimension b) {
  if (name == "^" && (a != Dimension{} || b != Dimension{}))
    throw ExpressionError("`^` needs numbers without a unit, unless its exponent is a constant integer from -9 to 9");
  if (name == "*") return {a.time + b.time, a.bytes + b.bytes, a.flops + b.flops};
  if (name == "/" || (name == "//" && (a == b || b == Dimension{})))
    return {a.time - b.time, a.bytes - b.bytes, a.flops - b.flops};
  if (a != b) throw ExpressionError(fmt::format("the units of `{}` do not match: {} and {}", name, a.text(), b.text()));
  return a;
}

/// A value in seconds, bytes and flops.
struct MeasuredOperand {
  double value = 0;
  Dimension dimension;
};

MeasuredOperand apply_unary(const std::string& name, MeasuredOperand a) {
  return {apply_unary(name, Operand{.value = a.value}).value, apply_unary(name, a.dimension)};
}

MeasuredOperand apply_binary(const std::string& name, MeasuredOperand a, MeasuredOperand b) {
  const Dimension dimension = apply_binary(name, a.dimension, b.dimension);

  // As for a parameter, `//` rounds down to whole nanoseconds or bits per second.
  double scale = 1;
  if (name == "//") {
    if (dimension == Dimension{.time = 1}) scale = 1e9;
    if (dimension == Dimension{.time = -1, .bytes = 1}) scale = 8;

    constexpr double kConversionError = 1e-13;
    a.value *= scale;
    if (std::abs(a.value - std::round(a.value)) < kConversionError * std::abs(a.value)) a.value = std::round(a.value);
  }
  return {apply_binary(name, Operand{.value = a.value}, Operand{.value = b.value}).value / scale, dimension};
}

MeasuredOperand measured_operand(const std::string& text) {
  const auto [kind, value] = read_operand(text);
  switch (kind) {
    case Quantity::Kind::duration: return {value / 1e9, {.time = 1}};
    case Quantity::Kind::size: return {value, {.bytes = 1}};
    case Quantity::Kind::bandwidth: return {value / 8, {.time = -1, .bytes = 1}};
    case Quantity::Kind::speed: return {value, {.flops = 1}};
    case Quantity::Kind::rate: return {value, {.time = -1}};
    default: return {value, {}};
  }
}

/// Returns the constant's unit under the name that unit_of_path() uses.
std::string unit_of_constant(const std::string& text) {
  const Operand constant = read_operand(text);
  if (constant.kind == Quantity::Kind::duration) return "ns";
  if (constant.kind == Quantity::Kind::size) return "B";
  if (constant.has_unit()) throw ExpressionError(fmt::format("`{}` is no number, duration or size", text));
  return "1";
}

}  // namespace

/// Recursive descent: a sum of products of powers of factors.
class Expression::Parser {
 public:
  /// Without `paths`, the operands are results.
  Parser(std::string_view text, const std::vector<std::string>* paths, std::vector<Step>& steps)
      : rest_(text), paths_(paths), steps_(steps) {}

  void parse() {
    constexpr std::size_t kLengthMax = 1000;
    if (rest_.size() > kLengthMax) throw ExpressionError(fmt::format("longer than {} characters", kLengthMax));
    sum(0);
    if (!rest_.empty()) fail("an operator");
  }

 private:
  /// A divisor or an exponent ends before the next division, whereas a multiplier can be a fraction such as `1/3`.
  enum class Role : std::uint8_t { multiplier, divisor, exponent };

  [[noreturn]] void fail(std::string_view expected) const {
    throw ExpressionError(rest_.empty() ? fmt::format("expected {} at the end", expected)
                                        : fmt::format("expected {}, found `{}`", expected, rest_));
  }

  /// Skips spaces, then `token` if it is next.
  bool take(std::string_view token) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size()));
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  void sum(int depth) {
    if (depth > kExpressionDepthMax)
      throw ExpressionError(fmt::format("more than {} nested parentheses", kExpressionDepthMax));
    product(depth);
    while (const char* name = take("+") ? "+" : take("-") ? "-" : nullptr) {
      product(depth);
      steps_.push_back({Step::Kind::binary, name});
    }
  }

  void product(int depth) {
    signed_power(depth, Role::multiplier);
    while (const char* name = take("*") ? "*" : take("//") ? "//" : take("/") ? "/" : nullptr) {
      signed_power(depth, *name == '*' ? Role::multiplier : Role::divisor);
      steps_.push_back({Step::Kind::binary, name});
    }
  }

  /// As in mathematics, `-2^2` is -4, and `2^3^2` is 512. The limit on the length bounds the recursion.
  void signed_power(int depth, Role role) {
    if (take("-")) {
      signed_power(depth, role);
      steps_.push_back({Step::Kind::unary, "-"});
      return;
    }

    factor(depth, role);
    if (!take("^") && !take("**")) return;
    const std::size_t start = steps_.size();
    signed_power(depth, Role::exponent);

    // A constant integer exponent becomes part of the step, so that the result's unit follows from the base alone.
    const bool is_negated = steps_.size() == start + 2 && steps_.back().text == "-";
    const bool is_constant = steps_[start].kind == Step::Kind::constant && (is_negated || steps_.size() == start + 1);
    const std::string step = (is_negated ? "^-" : "^") + steps_[start].text;
    if (is_constant && whole_exponent_of(step)) {
      steps_.resize(start);
      steps_.push_back({Step::Kind::unary, step});
    } else {
      steps_.push_back({Step::Kind::binary, "^"});
    }
  }

  void factor(int depth, Role role) {
    if (take("(")) {
      sum(depth + 1);
      if (!take(")")) fail("`)`");
      return;
    }

    const std::string word = take_word();
    if (word.empty()) fail(paths_ ? "a number, a parameter or `(`" : "a number, a path or `(`");
    if (take("(")) return call(word, depth);
    if (is_digit(word.front())) {
      const std::string constant = word + take_denominator(word, role);
      read_operand(constant);
      return steps_.push_back({Step::Kind::constant, constant});
    }
    operand(word);
  }

  /// Takes `/s`, `/min` or `/h`, unless that is a division by a parameter or a function. It also takes the `/3` of
  /// `1/3`, which makes the constant a share, but only where a division would give the same value.
  std::string take_denominator(const std::string& numerator, Role role) {
    const std::string_view before = rest_;
    if (paths_ && take("/")) {
      const std::string word = take_word();
      if (word.empty() || !is_digit(word.front())) {
        if (parse_quantity("1/" + word) && !resolve(word) && !take("(")) return "/" + word;
      } else if (role == Role::multiplier && fraction_value(numerator + "/" + word) && !take("^") && !take("**")) {
        return "/" + word;
      }
    }

    rest_ = before;
    return {};
  }

  std::optional<std::string> resolve(std::string_view name) const {
    if (paths_) return resolve_parameter(name, *paths_);
    return look_up_result(name).problem.empty() ? std::optional(std::string(name)) : std::nullopt;
  }

  void operand(const std::string& name) {
    if (const std::optional<std::string> path = resolve(name)) return steps_.push_back({Step::Kind::parameter, *path});
    if (paths_) throw ExpressionError(unknown_parameter(name, *paths_));
    const ResultLookup result = look_up_result(name);
    throw ExpressionError(fmt::format("{}; {}", result.problem, result.hint));
  }

  /// Takes the rest of an operand such as `max(rounds[].view)`, if that is next.
  bool take_aggregate(const std::string& function) {
    if (paths_ || std::ranges::count(kUnaryFunctions, function) > 0) return false;
    const std::string_view before = rest_;
    take("");
    const std::string path = take_word(true);
    if (take(")")) {
      operand(fmt::format("{}({})", function, path));
      return true;
    }

    rest_ = before;
    return false;
  }

  void call(const std::string& name, int depth) {
    if (take_aggregate(name)) return;

    const bool binary = std::find(kBinaryFunctions.begin(), kBinaryFunctions.end(), name) != kBinaryFunctions.end();
    if (!binary && std::find(kUnaryFunctions.begin(), kUnaryFunctions.end(), name) == kUnaryFunctions.end())
      throw ExpressionError(fmt::format("unknown function `{}`; expected one of: {}, {}", name,
                                        join_text(kUnaryFunctions, ", "), join_text(kBinaryFunctions, ", ")));

    sum(depth + 1);
    if (binary && !take(",")) fail("`,`");
    if (binary) sum(depth + 1);
    if (!take(")")) fail("`)`");
    steps_.push_back({binary ? Step::Kind::binary : Step::Kind::unary, name});
  }

  /// Names of groups may contain `-`. It belongs to the word only if that makes the word a parameter.
  std::string take_word(bool whole = false) {
    const auto in_word = [](char c) {
      return is_letter(c) || is_digit(c) || std::string_view("_.[]%-").find(c) != std::string_view::npos;
    };

    std::string_view after_number = rest_;  // the sign of an exponent is no operator
    Decimal::take(after_number);
    const std::size_t number_size = rest_.size() - after_number.size();
    std::string_view word(rest_.begin(), std::find_if_not(rest_.begin() + number_size, rest_.end(), in_word));
    while (!whole && word.find('-', number_size) != std::string_view::npos && !resolve(word))
      word = word.substr(0, word.rfind('-'));
    rest_.remove_prefix(word.size());
    return std::string(word);
  }

  std::string_view rest_;
  const std::vector<std::string>* paths_;
  std::vector<Step>& steps_;
};

Expression::Expression(std::string_view text, const std::vector<std::string>& paths) {
  Parser(text, &paths, steps_).parse();
}

template <class Entry, class Read>
std::optional<Entry> Expression::run(const Read& read) const {
  std::vector<Entry> stack;
  for (const Step& step : steps_) {
    if (step.kind == Step::Kind::unary) {
      stack.back() = apply_unary(step.text, stack.back());
    } else if (step.kind == Step::Kind::binary) {
      const Entry right = stack.back();
      stack.pop_back();
      stack.back() = apply_binary(step.text, stack.back(), right);
    } else {
      const std::optional<Entry> operand = read(step.text, step.kind == Step::Kind::constant);
      if (!operand) return std::nullopt;
      stack.push_back(*operand);
    }
  }
  return stack.back();
}

std::optional<std::string> Expression::evaluate(const Lookup& lookup) const {
  bool has_share = false;
  auto result = run<Operand>([&](const std::string& name, bool constant) -> std::optional<Operand> {
    const std::string* text = constant ? &name : lookup(name);
    if (!text) return std::nullopt;

    const Operand operand = read_operand(*text);
    if (operand.kind == Quantity::Kind::probability && !(constant && fraction_value(name))) has_share = true;
    return operand;
  });
  if (!result) return std::nullopt;

  // A fraction alone does not limit the result to 100%, so `2/3 * count` can be any number.
  if (result->kind == Quantity::Kind::probability && result->value > 1 && !has_share)
    result = Operand{.value = snapped(result->value)};
  return result_text(*result);
}

std::optional<Expression::Measure> Expression::measure(const Lookup& lookup) const {
  const auto dimension = run<Dimension>([&](const std::string& name, bool constant) {
    const std::string* text = constant ? &name : lookup(name);
    return text ? std::optional(measured_operand(*text).dimension) : std::nullopt;
  });
  if (!dimension) return std::nullopt;

  const auto value_of = [&](const std::string& name, bool constant) {
    return std::optional(measured_operand(constant ? name : *lookup(name)));
  };
  try {
    return Measure{run<MeasuredOperand>(value_of).value_or(MeasuredOperand()).value, dimension->text()};
  } catch (const ExpressionError&) {
    return Measure{HUGE_VAL, dimension->text()};
  }
}

Expression Expression::of_results(std::string_view text) {
  Expression expression;
  Parser(text, nullptr, expression.steps_).parse();

  const auto dimension_of = [&](const std::string& name, bool constant) {
    if (!constant && unit_of_path(name) == "ns") expression.ticks_per_second_ = 1e9;
    return Dimension::of(constant ? unit_of_constant(name) : unit_of_path(name));
  };
  const Dimension dimension = expression.run<Dimension>(dimension_of).value_or(Dimension{});

  const bool in_ns = dimension == Dimension::of("ns") && expression.ticks_per_second_ > 1;
  expression.unit_ = in_ns ? "ns" : dimension.text();
  for (int i = 0; i < std::abs(dimension.time) && !in_ns; i++)
    expression.result_factor_ *= dimension.time < 0 ? expression.ticks_per_second_ : 1 / expression.ticks_per_second_;
  return expression;
}

bool Expression::has_plain_factor() const {
  return std::ranges::any_of(steps_, [](const Step& step) {
    return step.kind == Step::Kind::constant && step.text != "0" && step.text != "1" &&
           step.text.find_first_not_of("0123456789.e") == std::string::npos;
  });
}

std::vector<std::string> Expression::operands() const {
  std::vector<std::string> paths;
  for (const Step& step : steps_)
    if (step.kind == Step::Kind::parameter) paths.push_back(step.text);
  return paths;
}

std::optional<double> Expression::number(const std::function<std::optional<double>(const std::string&)>& result) const {
  const auto in_ticks = [&](const std::string& name, bool constant) -> std::optional<Operand> {
    const std::optional<double> value = constant ? read_operand(name).value : result(name);
    if (!value) return std::nullopt;
    const std::string unit = constant ? unit_of_constant(name) : unit_of_path(name);
    if (unit == "s") return Operand{.value = *value * ticks_per_second_};
    return Operand{.value = *value / (unit == "ns" ? 1e9 / ticks_per_second_ : unit == "1/s" ? ticks_per_second_ : 1)};
  };

  try {
    const std::optional<Operand> value = run<Operand>(in_ticks);
    const double scaled = value ? value->value * result_factor_ : HUGE_VAL;
    return std::isfinite(scaled) ? std::optional(scaled) : std::nullopt;
  } catch (const ExpressionError&) {
    return std::nullopt;  // such as a division by zero
  }
}

}  // namespace conclave
