#include "tools/explorer/generation/sampler.hpp"

#include <bit>

namespace conclave {

AgentId Sampler::member_of(AgentSet among) {
  for (std::uint64_t skipped = random_.below(static_cast<std::uint64_t>(std::popcount(among))); skipped > 0; skipped--)
    among &= among - 1;
  return agent(static_cast<std::size_t>(std::countr_zero(among)));
}

AgentSet Sampler::some(AgentSet among) {
  if (std::popcount(among) < 2) return among;
  const AgentSet one = only(member_of(among));
  constexpr Chance kOne = 45, kAllButOne = 20, kAll = 15;
  const std::uint64_t shape = random_.below(100);
  if (shape < kOne) return one;
  if (shape < kOne + kAllButOne) return among & ~one;
  if (shape < kOne + kAllButOne + kAll) return among;
  return one | (random_.next() & among);
}

AgentSet Sampler::most_byzantine(const Adversary& adversary, AgentSet chosen) {
  while (adversary.admits_more(chosen))
    if (const AgentSet more = chosen | only(any(adversary.candidates)); adversary.admits(more)) chosen = more;
  return chosen;
}

}  // namespace conclave
