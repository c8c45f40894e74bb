#include "sweep/expression.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "core/diagnostics.hpp"
#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "sweep/paths.hpp"

namespace conclave {

namespace {

constexpr int kExpressionDepthMax = 32;
constexpr std::array<std::string_view, 5> kUnaryFunctions{"floor", "ceil", "round", "sqrt", "log2"};
constexpr std::array<std::string_view, 2> kBinaryFunctions{"min", "max"};

/// A value in the base unit of its kind. Integers and fractions are both of the kind `number`.
struct Operand {
  Quantity::Kind kind = Quantity::Kind::number;
  double value = 0;

  bool has_unit() const { return kind != Quantity::Kind::number && kind != Quantity::Kind::probability; }
};

Operand read_operand(const std::string& text) {
  const std::optional<Quantity> quantity = parse_quantity(text);
  if (!quantity) throw ExpressionError(fmt::format("`{}` is neither a number nor a quantity", text));
  return {quantity->kind == Quantity::Kind::integer ? Quantity::Kind::number : quantity->kind, quantity->number()};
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

Operand apply_unary(const std::string& name, Operand a) {
  if (a.has_unit()) throw ExpressionError(fmt::format("`{}` needs a number without a unit", name));
  const double value = name == "floor"   ? std::floor(snapped(a.value))
                       : name == "ceil"  ? std::ceil(snapped(a.value))
                       : name == "round" ? std::round(a.value)
                       : name == "sqrt"  ? std::sqrt(a.value)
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

}  // namespace

/// Recursive descent: a sum of products of factors.
class Expression::Parser {
 public:
  Parser(std::string_view text, const std::vector<std::string>& paths, std::vector<Step>& steps)
      : rest_(text), paths_(paths), steps_(steps) {}

  void parse() {
    sum(0);
    if (!rest_.empty()) fail("an operator");
  }

 private:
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
    factor(depth);
    while (const char* name = take("*") ? "*" : take("//") ? "//" : take("/") ? "/" : nullptr) {
      factor(depth);
      steps_.push_back({Step::Kind::binary, name});
    }
  }

  void factor(int depth) {
    if (take("(")) {
      sum(depth + 1);
      if (!take(")")) fail("`)`");
      return;
    }
    const std::string word = take_word();
    if (word.empty()) fail("a number, a parameter or `(`");
    if (take("(")) return call(word, depth);
    if (is_digit(word.front())) {
      read_operand(word);
      return steps_.push_back({Step::Kind::constant, word});
    }
    const std::optional<std::string> path = resolve_parameter(word, paths_);
    if (!path) throw ExpressionError(unknown_parameter(word, paths_));
    steps_.push_back({Step::Kind::parameter, *path});
  }

  void call(const std::string& name, int depth) {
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
  std::string take_word() {
    const auto in_word = [](char c) {
      return is_letter(c) || is_digit(c) || std::string_view("_.[]%-").find(c) != std::string_view::npos;
    };
    std::string_view word(rest_.begin(), std::find_if_not(rest_.begin(), rest_.end(), in_word));
    while (word.find('-') != std::string_view::npos && !resolve_parameter(word, paths_))
      word = word.substr(0, word.rfind('-'));
    rest_.remove_prefix(word.size());
    return std::string(word);
  }

  std::string_view rest_;
  const std::vector<std::string>& paths_;
  std::vector<Step>& steps_;
};

Expression::Expression(std::string_view text, const std::vector<std::string>& paths) {
  constexpr std::size_t kLengthMax = 1000;
  if (text.size() > kLengthMax) throw ExpressionError(fmt::format("longer than {} characters", kLengthMax));
  Parser(text, paths, steps_).parse();
}

std::optional<std::string> Expression::evaluate(const Lookup& lookup) const {
  std::vector<Operand> stack;
  for (const Step& step : steps_) {
    if (step.kind == Step::Kind::unary) {
      stack.back() = apply_unary(step.text, stack.back());
    } else if (step.kind == Step::Kind::binary) {
      const Operand right = stack.back();
      stack.pop_back();
      stack.back() = apply_binary(step.text, stack.back(), right);
    } else {
      const std::string* text = step.kind == Step::Kind::constant ? &step.text : lookup(step.text);
      if (!text) return std::nullopt;
      stack.push_back(read_operand(*text));
    }
  }
  return result_text(stack.back());
}

}  // namespace conclave
