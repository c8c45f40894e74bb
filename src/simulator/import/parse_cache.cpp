#include "simulator/import/parse_cache.hpp"

#include <algorithm>
#include <functional>

#include "core/hash.hpp"

namespace conclave {

namespace {

thread_local ParseCache parse_cache_of_thread;
thread_local std::uint32_t loads_in_progress = 0;
thread_local std::uint32_t readings_in_progress = 0;

}  // namespace

void ParseKey::append_hash(std::string_view text) {
  text_ += hash128(text).text();
}

void ParseKey::append(std::string_view text) {
  append(text.size());
  text_ += text;
}

void ParseKey::append(const RowCondition& condition) {
  add(condition.title, condition.values);
}

void ParseKey::append(const Value& value) {
  add(value.kind, value.text, value.quoted, value.items, value.entries.size());
  for (const Value::Entry& entry : value.entries) add(entry.key, entry.value);
}

const std::any* ParseCache::use(const ParseKey& key) {
  uses_++;
  Entry& entry = entries_.try_emplace(key.text(), Entry{{}, key.file_bytes(), uses_}).first->second;
  entry.last_use = uses_;
  return entry.result.has_value() ? &entry.result : nullptr;
}

bool ParseCache::is_worth_a_copy(const ParseKey& key) const {
  const Entry& entry = entries_.at(key.text());
  return entry.file_bytes <= kSpareBytesMax || entry.first_use < entry.last_use;
}

void ParseCache::keep(const ParseKey& key, std::any result) {
  entries_.at(key.text()).result = std::move(result);
}

void ParseCache::end_load() {
  const auto is_of_this_load = [this](std::uint64_t use) { return use > uses_of_earlier_loads_; };
  std::vector<Entry*> spare;
  for (auto& [key, entry] : entries_)
    if (entry.result.has_value() && (is_of_this_load(entry.first_use) || !is_of_this_load(entry.last_use)))
      spare.push_back(&entry);
  std::ranges::sort(spare, std::greater(), &Entry::last_use);

  // The readings of tiny files count for more, so that their number is limited too.
  constexpr std::size_t kEntryBytesMin = 4096;
  std::size_t room = kSpareBytesMax;
  for (Entry* entry : spare) {
    const std::size_t bytes = std::max(entry->file_bytes, kEntryBytesMin);
    if (bytes <= room) {
      room -= bytes;
    } else {
      entry->result.reset();
    }
  }

  std::erase_if(entries_, [&](const auto& known) {
    return !known.second.result.has_value() && !is_of_this_load(known.second.last_use);
  });
  uses_of_earlier_loads_ = uses_;
}

CachedLoad::CachedLoad() {
  loads_in_progress++;
}

CachedLoad::~CachedLoad() {
  if (--loads_in_progress == 0) parse_cache_of_thread.end_load();
}

ParseCache* CachedLoad::cache() {
  return loads_in_progress > 0 || readings_in_progress > 0 ? &parse_cache_of_thread : nullptr;
}

CachedReading::CachedReading() {
  readings_in_progress++;
}

CachedReading::~CachedReading() {
  readings_in_progress--;
}

void append_report(FileReport& report, const FileReport& added) {
  const auto append = [](auto& list, const auto& more) { list.insert(list.end(), more.begin(), more.end()); };
  const auto& [columns, warnings, notes, unused, taken, skipped] = added;
  append(report.columns, columns);
  append(report.warnings, warnings);
  append(report.notes, notes);
  append(report.unused, unused);
  report.taken = taken;
  for (const auto& [reason, rows] : skipped) report.skip(rows, reason);
}

void append_messages(const TableMessages& messages, const TableMessages& added) {
  append_report(messages.report, added.report);

  Diagnostics& all = messages.diagnostics;
  const Diagnostics& found = added.diagnostics;
  for (const Advisory& warning : found.advisories().warnings) all.warn(warning.kind, warning.text, warning.values);
  for (const Advisory& note : found.advisories().notes) all.note(note.kind, note.text, note.values);
  for (const Diagnostic& error : found.all()) all.error(error.at, error.message, error.hint);

  // The errors beyond the limit have no text. `all` is full by now, so it only counts these placeholders.
  for (std::size_t more = found.all().size(); more < found.count(); more++) all.error({}, std::to_string(more));
}

}  // namespace conclave
