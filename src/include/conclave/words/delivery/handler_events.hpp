// A handler that waits, such as a coroutine, outlasts the step that delivers its message. A protocol inside a durable
// layer therefore reports the beginning and the end of each handler. The layer removes the two events if they fall into
// one step, and otherwise knows which messages a restart leaves unfinished.
//
// Each step of such a handler is a transaction of its own. Under `record: after_step`, a handler that runs again counts
// as a second delivery.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// As a message from the agent itself, it makes a new process run the handler again, under the same number.
struct HandlerStarted : RecordOf<HandlerStarted> {
  static constexpr std::string_view kName = "handler_started";
  std::uint64_t handler = 0;  ///< the handler's number, which increases over all incarnations of the agent
  AgentId from = kNobody;
  RecordPtr body{};
  RecordPtr delivery{};  ///< the MessageReceived that names the message, if there is one; the layer sets it
  static void fields(auto& self, auto& field) {
    field("handler", self.handler);
    field("from", self.from);
    field("body", self.body);
    field("delivery", self.delivery);
  }
};

struct HandlerReturned : RecordOf<HandlerReturned> {
  static constexpr std::string_view kName = "handler_returned";
  std::uint64_t handler = 0;
  static void fields(auto& self, auto& field) { field("handler", self.handler); }
};

}  // namespace conclave
