// The traits of a component in Python.
#pragma once

#include <deque>
#include <string>

#include "core/faults/fault_options.hpp"
#include "core/params.hpp"
#include "core/promises.hpp"
#include "core/traits.hpp"
#include "python/cpython/object.hpp"

namespace conclave::python {

/// Owns the texts of the traits.
class DeclaredTraits {
 public:
  /// `declared` is a `conclave.Traits`. Throws UserError for a malformed condition, or an option that is not in the
  /// table.
  DeclaredTraits(const Object& declared, const ParamTable& options);
  DeclaredTraits(const DeclaredTraits&) = delete;
  DeclaredTraits& operator=(const DeclaredTraits&) = delete;

  const Traits& traits() const { return traits_; }
  const Promises& promises() const { return promises_; }
  const FaultOptions& fault_options() const { return fault_options_; }

 private:
  std::deque<std::string> texts_;
  Traits traits_;
  Promises promises_;
  FaultOptions fault_options_;
};

}  // namespace conclave::python
