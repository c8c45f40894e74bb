// How much detail the results of a run have. Long lists are shortened for display, unless something reads all of them.
//
// A million slots as JSON take gigabytes. So whatever reads a list asks for all of it before the run, and no value is
// computed from a shortened one.
//
// With `results.lists: long`, `jobs` is complete, and `detections` and the `weights` of stake have up to 10,000
// entries. The limit is 1,000 for `rounds`, `proposals`, `requests_open`, `byzantine_detected`, `auctions`,
// `by_message`, `by_member` and `by_broadcast`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <string_view>

namespace conclave {

/// The member of an object that names its shortened lists: `"shortened": {"rounds": {"listed": 1000, "total": 3001}}`.
inline constexpr std::string_view kShortenedKey = "shortened";

/// The most entries of a list with `results.lists: short`.
inline constexpr std::size_t kShortListEntries = 100;

class ResultDetail {
 public:
  /// Makes every list complete.
  void cover_all() { uncovered_ = Uncovered::complete; }
  /// Limits all lists that no covered path names to one entry, for results that are only read through such paths. Call
  /// it before cover().
  void omit_unread() { uncovered_ = Uncovered::omitted; }
  bool omits_unread() const { return uncovered_ == Uncovered::omitted; }
  /// Makes the lists complete that a path into the results names, as `rounds` in
  /// `p99(outcome.consensus.rounds[].view)`.
  void cover(std::string_view path);
  /// Whether a path that was covered ends in this key.
  bool asks_for(std::string_view key) const;
  /// Limits the lists that need not be complete to kShortListEntries.
  void shorten() { short_ = true; }
  /// Limits those lists to this many entries, whatever else is set. Requires at least 1.
  void limit(std::size_t entries) { limit_ = entries; }
  /// The most entries that the list with this key may have; `usual` unless it must be complete or short.
  std::size_t entries_most(std::string_view key, std::size_t usual) const;
  /// Returns that limit without the effect of omit_unread(), which must change no number in the results.
  std::size_t entries_shown(std::string_view key, std::size_t usual) const;

  /// The run needs the auxiliary kinds of work (ledgers/work_account.hpp), for a time series or a table.
  bool auxiliary_work = false;

 private:
  enum class Uncovered : std::uint8_t { usual, complete, omitted };

  Uncovered uncovered_ = Uncovered::usual;
  bool short_ = false;
  std::size_t limit_ = SIZE_MAX;
  std::set<std::string, std::less<>> covered_;
};

/// Sets `object[key]` to a list that should have `total` entries, and marks it if it has fewer.
void put_list(nlohmann::ordered_json& object, const std::string& key, nlohmann::ordered_json list, std::uint64_t total);

}  // namespace conclave
