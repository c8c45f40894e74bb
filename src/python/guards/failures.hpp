// An exception that Python code does not handle is a result of the run: it fails the check `no_exceptions`, so that
// sweeps count it and the explorer shrinks it like any other violation.
//
// A mistake must not end as a passing run, so these also fail the check:
// - an exception in a task, a `gather` or an executor's future that is never awaited
// - a failed assertion that Python would not raise, because it is in a finaliser, or `cancel` or `gather` discarded it
// - a checker that returns False instead of calling `require`, or that passes a generator to `require`
// - `os._exit()` outside an application, and `os.kill()` within one
// - an exception in an outcome's `results()`, which makes the outcome null
// - a CancelledError that escapes from `main` or a handler, although its own task was not cancelled
// - a negative price from a bidding strategy
// - time that stands still for millions of callbacks or steps
// - waking another agent's task, using its socket, waiting where code cannot wait, and endless reading from a stream
//   that has ended; a library could catch these errors and retry, so they count even if they are caught
//
// Libraries cancel tasks to discard their errors, so any other exception that `cancel` or `gather` discards causes only
// a note. There is no note if `gather` has already raised an exception of the same type, as with a second timeout.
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
