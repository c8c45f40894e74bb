// The prompt cache of one model at one provider. A call reads the longest of its prefixes that is cached, and writes
// the rest of its longest prefix. Both renew the lifetime.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <utility>

#include "core/containers/flat_map.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

class PromptCache {
 public:
  explicit PromptCache(const CacheOptions& options) : options_(options) {}

  /// Sets the cached and the written tokens of a call that starts at `now`. It changes no entry.
  void look_up(std::span<const CachePrefix> prefixes, Time now, CallUsage& usage) const;
  /// Stores the prefixes of an admitted call. New ones can be read from `readable` on. `now` must not decrease.
  void store(std::span<const CachePrefix> prefixes, std::uint64_t input_tokens, Time now, Time readable);

 private:
  struct Entry {
    std::uint64_t tokens = 0;
    Time readable{};
    Time expires{};
  };

  CacheOptions options_;
  FlatMap<1, Entry> entries_;
  std::deque<std::pair<Time, std::uint64_t>> expiries_;  ///< The expiry and the key for each use, in ascending order.
};

}  // namespace conclave
