#include "tools/sweep/cluster/sbatch_options.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

namespace {

/// Other spellings of options, from sbatch(1). Slurm lets the last of two equal options win, so the table needs only
/// those that Conclave reads and those that are often repeated.
constexpr std::pair<std::string_view, std::string_view> kSbatchAliases[] = {
    {"A", "account"}, {"a", "array"},          {"b", "begin"},    {"c", "cpus-per-task"}, {"d", "dependency"},
    {"H", "hold"},    {"J", "job-name"},       {"M", "clusters"}, {"o", "output"},        {"p", "partition"},
    {"q", "qos"},     {"cluster", "clusters"}, {"t", "time"},     {"D", "chdir"},         {"e", "error"}};

std::string long_name(std::string_view name) {
  for (const auto& [alias, full] : kSbatchAliases)
    if (name == alias) return std::string(full);
  return std::string(name);
}

/// Options that exclude each other share a name here.
std::string_view exclusion_group(std::string_view name) {
  if (name == "mem-per-cpu" || name == "mem-per-gpu") return "mem";
  return name == "no-requeue" ? "requeue" : name;
}

}  // namespace

SbatchOptions::SbatchOptions(const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    if (word.starts_with("--")) {
      const std::size_t equals = std::min(word.find('='), word.size());
      entries_.push_back(
          {long_name(word.substr(2, equals - 2)), word.substr(std::min(equals + 1, word.size())), {word}});
    } else if (word.size() > 1 && word.starts_with('-')) {
      entries_.push_back({long_name(word.substr(1, 1)), word.substr(2), {word}});
    } else {
      if (entries_.empty()) entries_.emplace_back();  // sbatch rejects it
      entries_.back().value = word;
      entries_.back().words.push_back(word);
    }
  }
}

std::optional<std::string> SbatchOptions::find(std::string_view name) const {
  const auto found = std::find_if(entries_.rbegin(), entries_.rend(), [&](const Entry& it) { return it.name == name; });
  return found == entries_.rend() ? std::nullopt : std::optional(found->value);
}

std::optional<std::string> SbatchOptions::take(std::string_view name) {
  std::optional<std::string> value = find(name);
  std::erase_if(entries_, [&](const Entry& entry) { return entry.name == name; });
  return value;
}

void SbatchOptions::update(const SbatchOptions& newer) {
  for (const Entry& added : newer.entries_)
    std::erase_if(entries_, [&](const Entry& old) { return exclusion_group(old.name) == exclusion_group(added.name); });
  entries_.insert(entries_.end(), newer.entries_.begin(), newer.entries_.end());
}

std::vector<std::string> SbatchOptions::words_not_in(const SbatchOptions& other) const {
  std::vector<std::string> all;
  for (const Entry& entry : entries_) {
    const auto is_equal = [&](const Entry& each) { return each.name == entry.name && each.value == entry.value; };
    if (std::ranges::none_of(other.entries_, is_equal)) all.insert(all.end(), entry.words.begin(), entry.words.end());
  }
  return all;
}

std::vector<std::string> SbatchOptions::words() const {
  std::vector<std::string> all;
  for (const Entry& entry : entries_) all.insert(all.end(), entry.words.begin(), entry.words.end());
  return all;
}

}  // namespace conclave
