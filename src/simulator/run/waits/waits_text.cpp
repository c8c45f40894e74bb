#include "simulator/run/waits/waits_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "simulator/run/waits/waits_json.hpp"

namespace conclave {

namespace {

using WaitsObject = nlohmann::ordered_json;

constexpr std::size_t kSharesNamedMax = 3;
/// The summary and a cause leave out the further shares below these.
constexpr double kShareInRowLeast = 0.03, kShareInCauseLeast = 0.1;

/// The words for each part in the summary, and after a time in a cause.
struct PartWords {
  std::string_view noun;
  std::string_view predicate;
};
constexpr std::array<PartWords, kWaitPartNames.size()> kPartWords{{
    {"travel", "was travel on the platform's routes"},
    {"links", "was transmission and queueing at links"},
    {"delay by", "was delay by"},
    {"TCP", "waited for TCP's congestion window and retransmissions"},
    {"handling", "was the handling of inputs and their signatures"},
    {"a stopped agent", "waited for a stopped agent"},
    {"computation", "was computation"},
    {"transfers", "was the transfer of data"},
    {"disk", "waited for disks"},
    {"execution", "waited for the execution of blocks"},
    {"", "waited for"},
    {"waiting", "was waiting"},
    {"earlier work", "waited behind earlier work"},
}};

/// A part, or one timer or fault of a part.
struct WaitShare {
  std::size_t part = 0;
  std::string name{};       ///< The name of the timer or fault.
  std::string long_name{};  ///< A timer with an option has that option's path here.
  Duration time{};
  std::string circumstance{};  ///< It is empty unless one fault stands beside most of the time.

  std::string noun() const {
    const std::string_view words = kPartWords[part].noun;
    return fmt::format("{}{}{}", words, words.empty() || name.empty() ? "" : " ", name);
  }
};

/// Reads the times under one key, less those under another if that is not null.
struct WaitColumn {
  const char* key;
  const char* minus = nullptr;

  Duration of(const WaitsObject& entry) const {
    return Duration(entry.at(key).get<std::int64_t>() - (minus ? entry.at(minus).get<std::int64_t>() : 0));
  }
  Duration of_part(const WaitsObject& waits, std::string_view part) const {
    const auto time_under = [&](const char* division) {
      // Stored results lack the parts that later releases have added.
      for (const auto& stored : waits.at(division).items())
        if (current_part_name(stored.key()) == part) return Duration(stored.value().get<std::int64_t>());
      return Duration::zero();
    };
    return time_under(key) - (minus ? time_under(minus) : Duration());
  }
  Duration total(const WaitsObject& waits) const {
    Duration sum{};
    for (const std::string_view part : kWaitPartNames) sum += of_part(waits, part);
    return sum;
  }
};

/// Finds the kind of circumstance that stands beside most of a share. If several agents were in it, it names the one
/// with the most time.
std::string main_circumstance(const WaitsObject& list, std::string_view part, const WaitColumn& column,
                              Duration whole) {
  const auto is_of_part = [&](const WaitsObject& entry) {
    return current_part_name(entry.value("part", std::string(part))) == part;
  };
  const WaitsObject* largest = nullptr;
  for (const WaitsObject& entry : list)
    if (is_of_part(entry) && (!largest || column.of(entry) > column.of(*largest))) largest = &entry;
  if (!largest) return {};

  Duration alike{};
  for (const WaitsObject& entry : list)
    if (is_of_part(entry) && entry.at("what") == largest->at("what")) alike += column.of(entry);
  if (2 * alike < whole) return {};
  return largest->at("text").get<std::string>() + (2 * column.of(*largest) < whole ? ", among others" : "");
}

WaitShare share_of_timer(const WaitsObject& timer, const WaitColumn& column) {
  WaitShare share{.part = static_cast<std::size_t>(WaitPart::timer), .time = column.of(timer)};

  // Backticks mark what a scenario can set.
  share.name = timer.at("name").get<std::string>();
  const bool has_option = !timer.at("option").is_null();
  const std::string path = has_option ? timer.at("option").get<std::string>() : std::string();
  // `conclave explain` finds a nested option only by its path, and only that tells an entry's option from the group's.
  if (has_option && (std::ranges::count(share.name, '.') > 1 || path.find('[') != std::string::npos)) share.name = path;
  share.name = has_option ? fmt::format("`{}`", share.name) : "the timer " + share.name;
  if (timer.contains("length_ns"))
    share.name += fmt::format(" ({})", rounded(Duration(timer.at("length_ns").get<std::int64_t>())));
  share.long_name =
      timer.at("option").is_null() ? share.name : fmt::format("`{}`", timer.at("option").get<std::string>());
  share.circumstance = main_circumstance(timer.at("faults"), name_of(WaitPart::timer), column, share.time);
  return share;
}

WaitShare share_of_waiting(const WaitsObject& entry, const WaitColumn& column) {
  const std::string words = waiting_text(entry);
  const Duration time = column.of(entry);
  return {static_cast<std::size_t>(WaitPart::waiting), words, words, time,
          main_circumstance(entry.at("faults"), name_of(WaitPart::waiting), column, time)};
}

WaitShare share_of_earlier_work(const WaitsObject& entry, const WaitColumn& column) {
  const WaitsObject& stage = entry.at("waits_for");
  const std::string words = stage.is_null() ? "" : fmt::format("(in the wait for {})", stage.get<std::string>());
  return {static_cast<std::size_t>(WaitPart::earlier_work), words, words, column.of(entry)};
}

WaitShare share_of_fault(const WaitsObject& fault, const WaitColumn& column) {
  const std::string name = fault.at("position").is_null()
                               ? "a fault"
                               : fmt::format("`{}` (`faults[{}]`)", fault.at("name").get<std::string>(),
                                             fault.at("position").get<std::uint32_t>());
  return {static_cast<std::size_t>(WaitPart::fault_delay), name, name, column.of(fault)};
}

/// Returns the largest shares in descending order. It has at least one.
std::vector<WaitShare> largest_shares(const WaitsObject& waits, const WaitColumn& column, double share_least) {
  std::vector<WaitShare> shares;
  for (std::size_t part = 0; part < kWaitPartNames.size(); part++) {
    const std::string_view name = kWaitPartNames[part];
    if (name == name_of(WaitPart::timer) || name == name_of(WaitPart::fault_delay)) continue;
    if (is_told_by_stage(static_cast<WaitPart>(part)) && waits.contains(name)) continue;
    const Duration time = column.of_part(waits, name);
    shares.push_back(
        {.part = part, .time = time, .circumstance = main_circumstance(waits.at("circumstances"), name, column, time)});
  }
  for (const WaitsObject& timer : waits.at("timers")) shares.push_back(share_of_timer(timer, column));
  for (const WaitsObject& entry : waits.value("waiting", WaitsObject::array()))
    shares.push_back(share_of_waiting(entry, column));
  for (const WaitsObject& entry : waits.value("earlier_work", WaitsObject::array()))
    shares.push_back(share_of_earlier_work(entry, column));
  for (const WaitsObject& fault : waits.at("faults")) shares.push_back(share_of_fault(fault, column));

  std::ranges::stable_sort(shares, std::greater(), &WaitShare::time);
  const double least = share_least * seconds(column.total(waits));
  std::size_t kept = 1;
  while (kept < kSharesNamedMax && shares[kept].time > Duration::zero() && seconds(shares[kept].time) >= least) kept++;
  shares.resize(kept);
  return shares;
}

std::string while_clause(const WaitShare& share) {
  return share.circumstance.empty() ? "" : ", while " + share.circumstance;
}

/// Returns the words after "more". Those of a stage are long, so they are not repeated from the `first` share.
std::string excess_words(const WaitShare& excess, const WaitShare& first) {
  const auto part = static_cast<WaitPart>(excess.part);
  if (is_told_by_stage(part) && excess.part == first.part && excess.name == first.name)
    return fmt::format("of that {}", kPartWords[excess.part].noun);
  return part == WaitPart::waiting ? excess.noun() : "for " + excess.noun();
}

std::string sample_remark(const WaitsObject& waits) {
  const auto walked = waits.at("walked").get<std::uint64_t>(), units = waits.at("units").get<std::uint64_t>();
  return walked < units ? fmt::format(" (from a sample of {} of {})", walked, units) : "";
}

}  // namespace

std::vector<std::string> waits_lines(const nlohmann::ordered_json& waits) {
  const WaitColumn mean{"mean_ns"};
  const Duration latency = mean.total(waits);
  if (latency == Duration::zero()) return {};

  const std::vector<WaitShare> shares = largest_shares(waits, mean, kShareInRowLeast);
  const bool has_tail = WaitColumn{"slowest_ns"}.total(waits) >= 2 * WaitColumn{"median_ns"}.total(waits);
  std::vector<std::string> named;
  for (const WaitShare& share : shares) {
    // The line about the slowest units names the fault, if there is such a line.
    const bool names_fault = !has_tail && named.empty() && !share.circumstance.empty();
    named.push_back(fmt::format("{:.0f}% {}{}", 100 * seconds(share.time) / seconds(latency), share.noun(),
                                names_fault ? " while " + share.circumstance : ""));
  }
  std::vector<std::string> lines{
      fmt::format("mean {}: {}{}", rounded(latency), join_text(named, ", "), sample_remark(waits))};
  if (!has_tail) return lines;

  const WaitShare excess = largest_shares(waits, {"slowest_ns", "median_ns"}, 1).front();
  lines.push_back(fmt::format("slowest 5%: {} more {}{}", rounded(excess.time), excess_words(excess, shares.front()),
                              while_clause(excess)));
  return lines;
}

std::string brief_waits_line(const nlohmann::ordered_json& waits) {
  const WaitColumn mean{"mean_ns"};
  const Duration latency = mean.total(waits);
  const WaitShare share = largest_shares(waits, mean, 1).front();
  return fmt::format("mean {}: {:.0f}% {}{}", rounded(latency), 100 * seconds(share.time) / seconds(latency),
                     share.noun(), sample_remark(waits));
}

std::string waits_clause(const nlohmann::ordered_json& waits) {
  const WaitColumn mean{"mean_ns"};
  std::vector<std::string> named;
  for (const WaitShare& share : largest_shares(waits, mean, kShareInCauseLeast))
    named.push_back(fmt::format("{} {}{}{}{}", rounded(share.time), kPartWords[share.part].predicate,
                                share.long_name.empty() ? "" : " ", share.long_name, while_clause(share)));
  return fmt::format("took {}{}, of which {}{}", rounded(mean.total(waits)),
                     waits.at("units") == 1 ? "" : " on average", join_text(named, "; "), sample_remark(waits));
}

}  // namespace conclave
