#include "observers/ledgers/maelstrom/set_history.hpp"

#include <algorithm>

#include "core/statistics/percentile.hpp"

namespace conclave {

const SetHistory::Operation* SetHistory::Element::lost_in() const {
  if (!known_by || !lacked_by || lacked_by->begun.time < known_by->ended.time) return nullptr;
  if (lacked_by_final && lacked_by_final->begun.time >= known_by->ended.time) return lacked_by_final;
  return !read_by || lacked_by->begun.time > read_by->begun.time ? lacked_by : nullptr;
}

void SetHistory::observe(const Event& event) {
  if (const auto* begun = event.record->as<OperationBegun>()) {
    const bool reads = begun->function == "read";
    if (reads ? begun->value.text == "null" : begun->function == "add" || begun->function == "broadcast")
      open_[{event.agent, begun->process}] = {{begun->process, begun->final, event}, reads, begun->value};
    return;
  }

  const auto* ended = event.record->as<OperationEnded>();
  const auto open = ended ? open_.find({event.agent, ended->process}) : open_.end();
  if (open == open_.end()) return;

  if (ended->end == kOk) {
    Operation& operation = succeeded_.emplace_back(open->second.operation);
    operation.ended = event;
    if (open->second.reads) {
      read(operation, ended->value.parse());
    } else if (Element& added = elements_[place_of(open->second.value.parse())]; !added.known_by) {
      added.known_by = &operation;
    }
  } else if (!open->second.reads) {
    place_of(open->second.value.parse());
  }
  open_.erase(open);
}

std::size_t SetHistory::place_of(const Json& value) {
  const auto [place, added] = places_.try_emplace(exact_json_line(value), elements_.size());
  if (added) elements_.push_back({.name = place->first});
  return place->second;
}

void SetHistory::read(const Operation& operation, const Json& values) {
  if (!values.is_array()) return;  // it is a read of a counter
  reads_++;

  std::vector<bool> present;
  for (const Json& value : values) {
    const std::size_t place = place_of(value);
    present.resize(elements_.size());
    present[place] = true;
  }
  present.resize(elements_.size());

  const auto keep_latest = [&operation](const Operation*& latest) {
    if (!latest || latest->begun.time <= operation.begun.time) latest = &operation;
  };
  for (std::size_t i = 0; i < elements_.size(); i++) {
    Element& element = elements_[i];
    if (present[i] && !element.known_by) element.known_by = &operation;
    keep_latest(present[i] ? element.read_by : element.lacked_by);
    if (!present[i] && operation.final) keep_latest(element.lacked_by_final);
  }
}

std::vector<Duration> SetHistory::stable_latencies() const {
  std::vector<Duration> latencies;
  for (const Element& element : elements_) {
    if (!element.stable()) continue;
    const Time known = element.known_by->ended.time;
    latencies.push_back((element.lacked_by ? std::max(element.lacked_by->begun.time, known) : known) - known);
  }
  std::sort(latencies.begin(), latencies.end());
  return latencies;
}

Duration SetHistory::percentile(const std::vector<Duration>& sorted, std::size_t percent) {
  std::vector<Duration> values = sorted;
  return conclave::percentile(values, percent);
}

}  // namespace conclave
