#include "simulator/import/tables/list_overlap.hpp"

#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "simulator/import/tables/column.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

void ListOverlap::add(const std::string& list, const Value& record) {
  add_members({.list = list, .record = record.at}, record);
}

void ListOverlap::add_members(const Identity& parent, const Value& object) {
  constexpr std::size_t kTitleLengthMax = 200;
  for (const Value::Entry& entry : object.entries) {
    const std::string title = parent.title + entry.key;
    if (title.size() > kTitleLengthMax) continue;
    add_members({.title = title + ".", .list = parent.list, .record = parent.record}, entry.value);

    // Separate lists often count their records from the same number.
    if (!entry.value.is_scalar() || is_missing(entry.value.text) || is_number(entry.value.text)) continue;
    if (title_has(entry.key, {"id", "name", "account", "address", "key", "pubkey", "moniker", "identity", "validator",
                              "operator", "member", "node", "peer"}))
      identities_.push_back({title, entry.value.text, parent.list, parent.record});
  }
}

std::optional<ListOverlap::Repetition> ListOverlap::find(std::span<const Location> kept) const {
  if (identities_.empty()) return std::nullopt;
  const std::set<Location> records(kept.begin(), kept.end());
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> seen;
  std::map<std::pair<std::string_view, std::string_view>, const Identity*> firsts;
  std::set<std::string_view> ambiguous_titles;
  std::map<std::string_view, Repetition> by_title;
  for (const Identity& each : identities_) {
    if (!records.contains(each.record)) continue;
    if (!seen.emplace(each.title, each.text, each.list).second) ambiguous_titles.insert(each.title);
    const auto [first, is_new] = firsts.try_emplace({each.title, each.text}, &each);
    if (is_new) continue;
    const Repetition repetition{each.title, each.text, first->second->list, each.list};
    by_title.try_emplace(each.title, repetition).first->second.records++;
  }

  for (const auto& [title, repetition] : by_title)
    if (!ambiguous_titles.contains(title)) return repetition;
  return std::nullopt;
}

}  // namespace conclave
