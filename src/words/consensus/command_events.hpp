// What a user's protocol emits when it submits a command to a group of replicas.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// A replica's Executed names the client and this number, so a checker can look up what it has executed.
struct CommandSubmitted : RecordOf<CommandSubmitted> {
  static constexpr std::string_view kName = "command_submitted";
  std::uint64_t request = 0;
  /// The first replica of the group that receives the command.
  AgentId group_first = kNobody;
  RecordPtr command;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("group_first", self.group_first);
    field("command", self.command);
  }
};

}  // namespace conclave
