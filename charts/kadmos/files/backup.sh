# Runs the backup command in the arguments. With JOB_ID, an upload follows, and another container reports the exit code.
# After a failed upload, the Job starts another pod. A second backup would push an older one off the volume.
if [ -n "$JOB_ID" ] && [ -f /backups/.last-job ] && [ "$(head -n 1 /backups/.last-job)" = "$JOB_ID" ]; then
  echo "This Job has already taken its backup."
  exit
fi
trap 'kill $!; wait; exit 143' TERM
# The nodes reject a new token until the kubelet has updated their Secret, which can take two minutes.
# The exit code 5 means that a backup was kept, but is not consistent.
until "$@" & wait $!; code=$?; ((code == 0 || code == 5)); do
  ((SECONDS < 150)) || exit 1
  echo "Retrying in 10 seconds. A new token takes up to two minutes to reach the nodes."
  sleep 10
done
[ -n "$JOB_ID" ] || exit "$code"
printf '%s\n' "$JOB_ID" "$code" > /backups/.last-job
