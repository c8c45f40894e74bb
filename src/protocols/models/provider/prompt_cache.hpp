// The prompt cache of one model at one provider. A call reads the longest of its prefixes that is cached, and writes
// the rest of its longest prefix. Both renew the lifetime.
//
// A simulated call has no text, so it declares up to two prefixes of its input. Its first `cached_tokens` are shared by
// all calls of the same `kind`; reviews have their own. With `cache_context`, its whole input is a prefix of the
// conversation's later turns. An entry can be read from the first token of the call that wrote it.
//
// A model without the section `cache` has no such cache, and the declared tokens always count as cached. The exceptions
// are a turn whose predecessor went to another provider or model, and a first turn that goes to a fallback.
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
