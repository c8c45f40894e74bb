#include "core/results/result_detail.hpp"

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/outcome.hpp"

namespace conclave {

void ResultDetail::cover(std::string_view path) {
  // Such a path reads lists that it does not name, or their lengths.
  const bool reads_any = path.find(kShortenedKey) != path.npos || path.find("[][") != path.npos;
  if (reads_any && uncovered_ == Uncovered::omitted) uncovered_ = Uncovered::usual;

  for (std::size_t open = path.find('['); open != std::string_view::npos; open = path.find('[', open + 1)) {
    const std::string_view before = path.substr(0, open);
    covered_.emplace(before.substr(before.find_last_of(".(") + 1));
  }

  const std::string_view last = path.substr(std::min(path.rfind('.'), path.size()));
  covered_.emplace(last.substr(0, last.find(')')));  // the key keeps its dot, which distinguishes it from a list
}

bool ResultDetail::asks_for(std::string_view key) const {
  return covered_.contains("." + std::string(key));
}

std::size_t ResultDetail::entries_most(std::string_view key, std::size_t usual) const {
  const std::size_t shown = entries_shown(key, usual);
  const bool unread = uncovered_ == Uncovered::omitted && !covered_.contains(key) && !asks_for(key);
  return unread ? std::min<std::size_t>(shown, 1) : shown;
}

std::size_t ResultDetail::entries_shown(std::string_view key, std::size_t usual) const {
  if (uncovered_ == Uncovered::complete || covered_.contains(key)) return std::numeric_limits<std::size_t>::max();
  return std::min(limit_, short_ ? std::min(usual, kShortListEntries) : usual);
}

void put_list(nlohmann::ordered_json& object, const std::string& key, nlohmann::ordered_json list,
              std::uint64_t total) {
  const std::size_t listed = list.size();
  if (listed < total) object[std::string(kShortenedKey)][key] = {{"listed", listed}, {"total", total}};
  object[key] = std::move(list);
}

const ResultDetail& Outcome::result_detail() const {
  static const ResultDetail usual;
  return result_detail_ ? *result_detail_ : usual;
}

}  // namespace conclave
