// The streams of a protocol, as its host handles them while the process cannot. None of these functions runs the
// protocol's own code. They only send messages, which take no processing time and pass through no layer.
//
// This is an interface of the protocol, because the connections are in Python. A reset that replaced selected packets
// could not break an idle connection. Timers of the host, which would repeat a lost end of a stream, would have to
// outlive the instance that holds the connection.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "core/protocol.hpp"

namespace conclave {

/// A protocol with streams derives from this class too.
class HostSockets {
 public:
  HostSockets(const HostSockets&) = delete;
  HostSockets& operator=(const HostSockets&) = delete;

  /// Closes all streams and ports of a process that was killed. `unsent` are the messages that its last step has lost.
  virtual void close_all(const View& view, std::span<const Send> unsent, Outbox& out) = 0;
  /// Answers a message for a process that was killed.
  virtual void refuse(const View& view, const Message& message, Outbox& out) = 0;
  /// Answers a message for a paused process, which still gets the message when it resumes.
  virtual void acknowledge(const View& view, const Message& message, Outbox& out) = 0;
  /// Resets the established streams to the selected agents.
  virtual void reset(const View& view, const std::function<bool(AgentId)>& selects, Outbox& out) = 0;

  /// Returns a handle that expires when a restart destroys the protocol.
  std::weak_ptr<HostSockets> handle() {
    if (!handle_) handle_ = std::shared_ptr<HostSockets>(this, [](HostSockets*) {});
    return handle_;
  }

 protected:
  HostSockets() = default;
  ~HostSockets() = default;

 private:
  std::shared_ptr<HostSockets> handle_;
};

/// A link rule that also derives from this class selects no messages. It resets the streams on its links once, when it
/// begins.
class StreamResetRule {
 protected:
  StreamResetRule() = default;
  ~StreamResetRule() = default;
};

}  // namespace conclave
