#include "tools/explorer/state_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "simulator/trace/output.hpp"

namespace conclave {

namespace {

bool is_still_linked(int descriptor) {
  struct stat status {};
  return ::fstat(descriptor, &status) == 0 && status.st_nlink > 0;
}

}  // namespace

StateLock::StateLock(const std::filesystem::path& state) {
  const std::filesystem::path real = std::filesystem::weakly_canonical(std::filesystem::absolute(state));
  file_ = real.parent_path() / fmt::format(".{}.lock", real.filename().native());

  // The previous holder can remove the file after it was opened here, and a lock on that file would exclude nobody.
  while (true) {
    descriptor_ = ::open(file_.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0666);
    if (descriptor_ < 0) throw OutputError(state, "cannot lock the file", errno);

    const int error = ::lockf(descriptor_, F_TLOCK, 0) == 0 ? 0 : errno;
    if (error == 0 && is_still_linked(descriptor_)) return;

    ::close(descriptor_);
    if (error == EAGAIN || error == EACCES)
      throw OutputError(state, "another search is using this state\n      = wait for it, or name another with --state");
    if (error != 0) throw OutputError(state, "cannot lock the file", error);
  }
}

StateLock::~StateLock() {
  ::unlink(file_.c_str());
  ::close(descriptor_);
}

}  // namespace conclave
