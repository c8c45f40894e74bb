// Writes the line `expect: { ... }` with which a scenario accepts what its run did, and nothing more.
#pragma once

#include <string>
#include <vector>

#include "core/value.hpp"

namespace conclave {

class ExpectAdvice {
 public:
  /// Begins with the document's own `expect`, if it has one.
  explicit ExpectAdvice(const Value& document);

  void set_warnings(const std::vector<std::string>& entries);
  /// Takes all failed checks. Their names replace `verdict: fail`, which any other violation would meet too.
  void set_checks(const std::vector<std::string>& violated, const std::vector<std::string>& vacuous);

  /// A sentence that ends with the line.
  std::string text() const;

 private:
  bool replaces_ = false;
  Value section_ = Value::map();
};

}  // namespace conclave
