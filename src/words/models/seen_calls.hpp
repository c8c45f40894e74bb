// The calls that have arrived at a provider, so that it decides no duplicate. It takes about one byte per call.
#pragma once

#include <cstdint>
#include <utility>

#include "core/containers/flat_map.hpp"
#include "words/models/messages.hpp"

namespace conclave {

class SeenCalls {
 public:
  /// Returns true if the call is new.
  bool add(AgentId caller, CallId id) {
    const std::uint64_t bit = std::uint64_t{1} << id.number % 64;
    std::uint64_t& word = words_[{index(caller), id.session, id.number / 64}];
    return (std::exchange(word, word | bit) & bit) == 0;
  }

 private:
  FlatMap<3, std::uint64_t> words_;
};

}  // namespace conclave
