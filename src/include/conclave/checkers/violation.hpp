// The first violation in a run, with its text and its subject. Later ones are often its consequences, so they are not
// kept.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/checker.hpp"

namespace conclave {

/// Builds the place of an event of which a checker has kept only these three values.
inline EventPlace place_of(Time time, AgentId agent, std::uint64_t number) {
  EventPlace place;
  place.time = time;
  place.agent = agent;
  place.number = number;
  return place;
}

class Violation {
 public:
  explicit operator bool() const { return !text_.empty(); }

  void note(std::string text, Subject subject) {
    if (!text_.empty()) return;
    text_ = std::move(text);
    subject_ = std::move(subject);
  }

  /// Notes a violation together with the verdict's kind and values.
  void note(std::string text, Subject subject, std::string_view kind, NamedValues values = {}) {
    if (!text_.empty()) return;
    note(std::move(text), std::move(subject));
    kind_ = kind;
    values_ = std::move(values);
  }

  /// Notes what the event's agent did, as in "replica[1] decided slot 3 twice at 0.2 s". `behind` names further agents
  /// and events that are involved.
  void note(const Roster& roster, const Event& event, std::string_view what, Subject behind = {}) {
    if (!text_.empty()) return;
    behind.agents.insert(behind.agents.begin(), event.agent);
    behind.events.emplace_back(event);
    note(fmt::format("{} {} at {:.6f} s", roster.name(event.agent), what, seconds(event.time)), std::move(behind));
  }

  /// Notes what the event's agent did, together with the verdict's kind and values.
  void note(const Roster& roster, const Event& event, std::string_view what, Subject behind, std::string_view kind,
            NamedValues values = {}) {
    if (!text_.empty()) return;
    note(roster, event, what, std::move(behind));
    kind_ = kind;
    values_ = std::move(values);
  }

  /// Requires that a violation has been noted.
  Verdict verdict(std::optional<std::uint64_t> judged) const {
    return {false, text_, judged, subject_, kind_, values_};
  }

 private:
  std::string text_;
  Subject subject_;
  std::string kind_;
  NamedValues values_;
};

}  // namespace conclave
