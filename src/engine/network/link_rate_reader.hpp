// Gives an observer the limits of access links.
#pragma once

namespace conclave {

class LinkFaults;

class LinkRateReader {
 public:
  /// The engine calls it before the first event. The observer may borrow the argument until the last one.
  virtual void set_link_faults(const LinkFaults& faults) = 0;

 protected:
  ~LinkRateReader() = default;
};

}  // namespace conclave
