#include "protocols/models/provider/prompt_cache.hpp"

#include <algorithm>

namespace conclave {

void PromptCache::look_up(std::span<const CachePrefix> prefixes, Time now, CallUsage& usage) const {
  std::uint64_t longest = 0, cached = 0;
  for (const CachePrefix& prefix : prefixes) {
    const std::uint64_t tokens = std::min(prefix.tokens, usage.tokens.input);
    if (tokens < options_.min_tokens) continue;
    longest = std::max(longest, tokens);
    const Entry* entry = entries_.find({prefix.key});
    if (entry && entry->readable <= now && now < entry->expires)
      cached = std::max(cached, std::min(tokens, entry->tokens));
  }

  usage.tokens.cached = cached;
  usage.terms.cache_written = longest - cached;
}

void PromptCache::store(std::span<const CachePrefix> prefixes, std::uint64_t input_tokens, Time now, Time readable) {
  for (; !expiries_.empty() && expiries_.front().first <= now; expiries_.pop_front()) {
    const std::uint64_t key = expiries_.front().second;
    if (const Entry* entry = entries_.find({key}); entry && entry->expires <= now) entries_.erase({key});
  }

  for (const CachePrefix& prefix : prefixes) {
    const std::uint64_t tokens = std::min(prefix.tokens, input_tokens);
    if (tokens < options_.min_tokens) continue;
    Entry& entry = *entries_.insert({prefix.key}, {.readable = readable}).first;
    entry = {std::max(entry.tokens, tokens), std::min(entry.readable, readable), now + options_.lifetime};
    expiries_.emplace_back(entry.expires, prefix.key);
  }
}

}  // namespace conclave
