#include "tools/regression/fault_variations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/faults/moment.hpp"
#include "core/random.hpp"
#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

/// The change of one fault. Factors are in percent.
struct FaultChange {
  std::int64_t time = 100;    ///< the factor for its beginning
  std::int64_t length = 100;  ///< the factor for its period and its delays
  std::int64_t shift = 0;     ///< the shift of its beginning, as a share of its period
  std::int64_t step = 0;      ///< the number that is added to the ordinals of its messages
  std::int64_t further = 0;   ///< the number of further messages that it affects after those
  bool drops_fields = false;  ///< it selects by the ordinal alone, because an edit can change what a message says
};

/// The first variations change all faults alike, as an edit of all timeouts or of the number of messages would.
constexpr std::array<FaultChange, 10> kCommonChanges{{{.time = 200, .length = 200},
                                                      {.length = 200},
                                                      {.step = 1},
                                                      {.drops_fields = true},
                                                      {.time = 400, .length = 400},
                                                      {.length = 400, .further = 1},
                                                      {.step = -1},
                                                      {.time = 50, .length = 50},
                                                      {.length = 200, .shift = 50},
                                                      {.time = 1000, .length = 1000}}};

FaultChange draw_change(Random& random) {
  const auto one_of = [&random](std::initializer_list<std::int64_t> choices) {
    return std::data(choices)[random.below(choices.size())];
  };
  return {.time = one_of({100, 100, 100, 150, 200}),
          .length = one_of({100, 100, 50, 150, 200, 200, 400}),
          .shift = one_of({0, 0, 0, -25, 10, 25, 100}),
          .step = one_of({0, 0, 0, -1, 1, 2}),
          .further = one_of({0, 0, 1, 2}),
          .drops_fields = random.below(2) == 0};
}

Duration times_percent(Duration duration, std::int64_t percent) {
  if (percent > 0 && duration / 100 >= kLongestDuration / percent) return kLongestDuration;
  return duration / 100 * percent + duration % 100 * percent / 100;
}

std::optional<Duration> written_duration(const Value& map, std::string_view key) {
  const Value* written = map.is_map() ? map.find(key) : nullptr;
  Duration duration{};
  return written && written->is_scalar() && !parse(written->text, duration) ? std::optional(duration) : std::nullopt;
}

void scale_duration(Value& map, const char* key, std::int64_t percent) {
  if (const auto duration = written_duration(map, key))
    map.set(key, Value::scalar(text(times_percent(*duration, percent))));
}

/// Returns whether the step has an ordinal.
bool move_ordinals(Value& when, const FaultChange& change) {
  bool found = false;
  for (const char* key : {"nth", "nth_on_link"}) {
    Diagnostics none;
    Value* written = when.find(key);
    std::optional<NumberRanges> numbers = written ? ParamType<NumberRanges>::read(*written, none) : std::nullopt;
    if (!numbers) continue;

    const auto moved = [](std::uint64_t number, std::int64_t by) {
      const auto known = static_cast<std::int64_t>(number);  // negative for an open end
      return known < 0 ? number : static_cast<std::uint64_t>(std::max<std::int64_t>(known + by, 1));
    };
    for (NumberRanges::Range& range : numbers->ranges)
      range = {moved(range.first, change.step), moved(range.last, change.step + change.further)};
    *written = ParamType<NumberRanges>::write(*numbers);
    found = true;
  }

  // Without an ordinal, the fault would then affect all messages of its kind.
  if (found && change.drops_fields)
    std::erase_if(when.entries, [](const Value::Entry& entry) { return entry.key == "fields"; });
  return found;
}

/// Changes each `when` within the value. Returns whether any has an ordinal.
bool move_messages(Value& value, const FaultChange& change) {
  bool found = false;
  for (Value& item : value.items) found = move_messages(item, change) || found;
  for (Value::Entry& entry : value.entries) {
    const bool is_step = entry.key == "when" && entry.value.is_map();
    found = (is_step ? move_ordinals(entry.value, change) : move_messages(entry.value, change)) || found;
  }
  return found;
}

void change_fault(Value& fault, const FaultChange& change) {
  const char* begin_key = fault.find("at") ? "at" : "from";
  const std::optional<Duration> begin = written_duration(fault, begin_key), end = written_duration(fault, "until");
  const Duration period =
      end ? *end - begin.value_or(Duration{}) : written_duration(fault, "lasts").value_or(Duration{});
  const Duration moved =
      begin ? std::max(times_percent(*begin, change.time) + times_percent(period, change.shift), Duration{})
            : Duration{};

  if (begin) fault.set(begin_key, Value::scalar(text(moved)));
  if (end) fault.set("until", Value::scalar(text(moved + std::max(times_percent(period, change.length), Duration(1)))));
  scale_duration(fault, "lasts", change.length);

  const bool has_ordinal = move_messages(fault, change);
  // A delay that never ends describes the network, and a protocol need not work on a slower one.
  if (!fault.find("link") || (!has_ordinal && period == Duration{})) return;
  for (const char* key : {"by", "gap", "within", "spread", "mean"}) scale_duration(fault, key, change.length);
}

/// Returns nothing unless some check bounds a time.
std::optional<Value> with_longer_bounds(const Value* written, std::int64_t percent) {
  if (!written) return std::nullopt;
  Value checks = *written;
  for (Value& check : checks.items)
    for (Value::Entry& options : check.entries)
      for (const char* key : {"within", "orphaned"}) scale_duration(options.value, key, percent);
  return flow_text(checks) == flow_text(*written) ? std::nullopt : std::optional(checks);
}

}  // namespace

std::vector<std::string> fault_variation(const Value& document, std::uint32_t number, const VariationOptions& options) {
  Random random(Stream(0, "fault variations").child(number));
  const Value* written = document.find("faults");
  Value faults = written && written->is_list() ? *written : Value::list();
  const FaultChange common = number < kCommonChanges.size() ? kCommonChanges.at(number) : draw_change(random);

  std::int64_t stretch = 100;
  for (Value& fault : faults.items) {
    FaultChange change = number < kCommonChanges.size() || random.below(2) == 0 ? common : draw_change(random);
    if (!options.may_lengthen) change = {.step = change.step, .drops_fields = change.drops_fields};
    change_fault(fault, change);
    stretch = std::max({stretch, change.time, change.length + std::max<std::int64_t>(change.shift, 0)});
  }

  std::vector<std::string> set{"faults=" + flow_text(faults)};
  for (const auto& [key, percent] : {std::pair("heal_at", stretch), std::pair("stop_at", stretch * options.extension)})
    if (const auto time = written_duration(document, key); time && percent != 100)
      set.push_back(fmt::format("{}={}", key, text(times_percent(*time, percent))));
  for (const char* key : {"checks", "promised_checks"})
    if (const std::optional<Value> checks = with_longer_bounds(document.find(key), stretch * options.extension))
      set.push_back(fmt::format("{}={}", key, flow_text(*checks)));
  return set;
}

}  // namespace conclave
