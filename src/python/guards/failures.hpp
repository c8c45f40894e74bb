// An exception that Python code does not handle is a result of the run: it fails the check `no_exceptions`, so that
// sweeps count it and the explorer shrinks it like any other violation.
#pragma once

#include <string>

#include "python/context.hpp"

namespace conclave::python {

class Library;

/// Python code that runs at the end of a run. While the object exists, the check calls it before giving its verdict.
class FinalCall {
 public:
  FinalCall();
  FinalCall(const FinalCall&) = delete;
  FinalCall& operator=(const FinalCall&) = delete;
  virtual void finish(const RunEnd& end) const = 0;

 protected:
  ~FinalCall();
};

/// Whether the current execution has Python files.
bool is_python_execution();
/// Whether an exception has failed the current execution so far.
bool has_raised();
/// Whether an exception has stopped this agent.
bool has_raised_in_step(AgentId id);

/// Declares the checker. Making it begins an execution of the library.
void declare_exception_check(Library& library);

struct DescribedException {
  std::string type;
  std::string detail;
};

/// Call it in a catch block. Records the exception of Python, or the WrongType, that is being handled, and returns its
/// description. Rethrows any other exception, and throws UserError if Ctrl-C has ended the Python code.
DescribedException record_current_failure(const Context& context);

}  // namespace conclave::python
