// A layer sees a byte stream only as packets, in which it cannot alter a message without breaking the stream. So a
// behaviour that needs whole messages announces itself in the View. The protocol inside then shows it each message
// before it writes the bytes.
//
// A layer that rewrote packets would need a second implementation of the stream, and the host of a killed process would
// bypass it.
//
// A layer that rewrote packets instead would need a second implementation of the stream, and the host of a killed
// process would bypass it.
#pragma once

#include "core/protocol.hpp"

namespace conclave {

/// An interceptor exists during one step of its behaviour. Derived classes define what the protocol can ask it.
class StreamInterceptor {
 public:
  explicit StreamInterceptor(const View& outer) : view_(outer), outer_(outer.stream_interceptor) {
    view_.stream_interceptor = this;
  }
  virtual ~StreamInterceptor() = default;
  StreamInterceptor(const StreamInterceptor&) = delete;
  StreamInterceptor& operator=(const StreamInterceptor&) = delete;

  /// The view for the protocol inside the behaviour.
  const View& view() const { return view_; }

  /// Calls visit(interceptor) for each one of this type around the view's protocol, the innermost first.
  template <class Derived, class Visit>
  static void each(const View& view, const Visit& visit) {
    for (StreamInterceptor* next = view.stream_interceptor; next; next = next->outer_)
      if (auto* found = dynamic_cast<Derived*>(next)) visit(*found);
  }

 private:
  View view_;
  StreamInterceptor* const outer_;
};

}  // namespace conclave
