// Connects conclave/_applications/_unsynced.py and _syncs.py to the disk layer.

#include <cstdint>
#include <memory>
#include <utility>

#include "core/assert.hpp"
#include "core/disk.hpp"
#include "core/hosting/file_host.hpp"
#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

std::string take_exception_message() {
  return Object::own(api.PyObject_Str(take_exception().get())).as<std::string>();
}

class HostedUnsyncedFiles final : public UnsyncedFiles {
 public:
  explicit HostedUnsyncedFiles(Object files) : files_(std::move(files)) {}

  std::uint64_t writes() override { return call("count").as<std::uint64_t>(); }
  void lose_power(std::uint64_t keeps) override { call("lose_power", keeps); }

 private:
  /// The disk layer calls it between the steps of the application. Throws UserError.
  template <class... Given>
  Object call(const char* method, const Given&... arguments) const {
    Random random(Stream(0, "python close"));
    Context context{.random = &random};
    const ContextScope scope(context);

    try {
      return files_[method](arguments...);
    } catch (const Raised&) {
      throw UserError("cannot restore the files of an application: " + take_exception_message());
    }
  }

  Object files_;
};

/// The loader gives every application a disk.
const FileHost& disk_of_application() {
  const auto* host = dynamic_cast<const FileHost*>(current_step().view->disk);
  CONCLAVE_ASSERT(host);
  return *host;
}

void attach_unsynced_files(Py files) {
  disk_of_application().attach(std::make_unique<HostedUnsyncedFiles>(Object::borrow(files)));
}

void write_file_data(std::uint64_t bytes) {
  const Context& step = current_step();
  Disk(*step.view, *step.out).write(FileData{.bytes = bytes});
}

const bool registered =
    add_native<0>("can_lose_power", [](Arguments) { return disk_of_application().can_lose_power(); }) &&
    add_native<0>("syncs_take_time", [](Arguments) { return disk_of_application().syncs_take_time(); }) &&
    add_native<1>("attach_unsynced_files", [](Arguments given) { attach_unsynced_files(given[0]); }) &&
    add_native<1>("write_file_data", [](Arguments given) { write_file_data(as<std::uint64_t>(given[0])); });

}  // namespace

}  // namespace conclave::python
