// Arithmetic on the parameters of a point, with units: `(count - 1) // 3`, `max(4 * latency, 10ms)`.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/quantity.hpp"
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

  /// The result as a scenario would spell it; nothing if a parameter is not set. Throws ExpressionError.
  std::optional<std::string> evaluate(const Lookup& lookup) const;

 private:
  class Parser;

  /// One step of a stack machine.
  struct Step {
    enum class Kind { constant, parameter, unary, binary };
    Kind kind;
    std::string text;  ///< the constant, the path, or the name of the operator or function
  };
  std::vector<Step> steps_;
};

}  // namespace conclave
