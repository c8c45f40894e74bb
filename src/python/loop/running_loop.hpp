// asyncio's running loop, which changes twice in each step.
//
// Before Python 3.12, asyncio keeps it in a holder together with the id of the process, and makes a system call
// whenever it is read or set, which took 8% of a profile. This class changes the current holder in place instead. If it
// does not find the holder, it calls asyncio's functions.
#pragma once

#include "python/cpython/object.hpp"

namespace conclave::python {

class RunningLoop {
 public:
  explicit RunningLoop(const Object& asyncio);

  /// Returns a loop or None.
  Object get() const;
  void set(Py loop);
  /// Sets None. Unlike set(), it may be called while the error indicator is set.
  void clear() noexcept;

 private:
  /// The loop within asyncio's holder; null if that is not known.
  Py* held() const;
  bool set_in_place(Py loop) const;

  Object get_, set_;
  Object holder_;
  bool has_holders_ = api.layouts_are_known;
};

}  // namespace conclave::python
