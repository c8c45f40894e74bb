// Caches a function of an object and of one further argument, which nearly all callers pass with the same value: equal
// replicas that process the same message. A caller with another value computes the result itself.
#pragma once

#include <utility>

#include "core/containers/memo.hpp"

namespace conclave {

template <class Argument, class Result>
class MemoFor {
 public:
  template <class Compute>
  Result get(const Argument& argument, Compute&& compute) const {
    std::pair<Argument, Result> known = memo_.get([&] { return std::pair(argument, Result(compute())); });
    return known.first == argument ? std::move(known.second) : Result(compute());
  }

 private:
  Memo<std::pair<Argument, Result>> memo_;
};

}  // namespace conclave
