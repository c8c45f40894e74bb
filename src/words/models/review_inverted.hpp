#pragma once

#include <string_view>

#include "words/models/answer_events.hpp"

namespace conclave {

/// A Byzantine agent has replaced the verdict of a ReviewGiven with its opposite.
struct ReviewInverted : RecordOf<ReviewInverted> {
  static constexpr std::string_view kName = "review_inverted";
  TaskKey task = 0;
  Answer answer = kNoAnswer;
  bool accepted = false;  ///< The new verdict.
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("answer", self.answer);
    field("accepted", self.accepted);
  }
};

}  // namespace conclave
