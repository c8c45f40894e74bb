#include "simulator/run/causes/minimiser.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace conclave {

Positions all_positions(std::size_t count) {
  Positions all(count);
  std::iota(all.begin(), all.end(), std::size_t{0});
  return all;
}

Positions minimise(Positions failing, const std::function<bool(const Positions&)>& fails) {
  return minimise(std::move(failing), 1, [&](const std::vector<Positions>& one) {
    return fails(one.front()) ? std::optional<std::size_t>(0) : std::nullopt;
  });
}

Positions minimise(Positions failing, std::size_t width,
                   const std::function<std::optional<std::size_t>(const std::vector<Positions>&)>& first_failing) {
  for (std::ptrdiff_t length = std::ssize(failing); length > 0;) {
    const std::size_t before = failing.size();
    for (std::ptrdiff_t end = std::ssize(failing); end > 0;) {
      std::vector<Positions> batch;
      for (std::ptrdiff_t next = end; next > 0 && batch.size() < width; next -= length) {
        Positions& rest = batch.emplace_back(failing);
        rest.erase(rest.begin() + (next - std::min(length, next)), rest.begin() + next);
      }

      const std::optional<std::size_t> first = first_failing(batch);
      end -= length * static_cast<std::ptrdiff_t>(first ? *first + 1 : batch.size());
      if (first) failing = std::move(batch[*first]);
    }

    if (length == 1 && failing.size() == before) break;
    length = std::min((length + 1) / 2, std::ssize(failing));
  }
  return failing;
}

}  // namespace conclave
