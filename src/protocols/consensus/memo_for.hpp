// A memo of a function of an object and of one argument more, for which nearly all who ask have the same value: equal
// replicas that do the same to the same message. Others compute for themselves.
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
